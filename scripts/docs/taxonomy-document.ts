import { format } from 'prettier';
import { LIBRDKAFKA_CODES } from '../../src/clients/codes/librdkafka.ts';
import { profiles, spellingsOf } from '../../src/clients/index.ts';
import { CATEGORY_OVERRIDES, type CategoryOverride } from '../../src/clients/overrides.ts';
import {
  CATEGORIES,
  categoryDoc,
  isAccepted,
  knownIssues,
  OPERATIONS,
  rows,
  stateAfter,
  type Operation,
  type Row,
} from '../../src/taxonomy/index.ts';

/** A Markdown table of a head and rows of cells. */
function table(head: readonly string[], body: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...body.map(line)].join('\n');
}

const code = (text: string | number) => `\`${text}\``;
const list = (items: readonly string[]) => (items.length === 0 ? '–' : items.join(', '));

/** One category, or one for `send` and one for the other operations. */
function categoryCell({ after: { producerApi, transactionApi } }: Row): string {
  return producerApi && transactionApi && producerApi !== transactionApi
    ? `${producerApi} from send, otherwise ${transactionApi}`
    : (producerApi ?? transactionApi ?? '–');
}

/** Classes that carry any error: they do not tell one row from another. */
const CARRIERS = new Set([
  'KafkaJSProtocolError',
  'KafkaJSNumberOfRetriesExceeded',
  'KafkaJSNonRetriableError',
  'KafkaJSError',
  'LibrdKafkaError',
  'MultipleErrors',
  'ResponseError',
  'ProtocolError',
]);

const tellingClasses = (classes: readonly string[]) =>
  classes.filter((name) => !CARRIERS.has(name)).map(code);

function constantOf(value: number | string): string {
  const names = Object.entries(LIBRDKAFKA_CODES)
    .filter(([, known]) => known === value)
    .map(([name]) => code(name));
  return names.length === 0 ? code(value) : names.join(' or ');
}

function rowCells(row: Row): string[] {
  const kafkajs = spellingsOf(row.id, 'kafkajs');
  const platformatic = spellingsOf(row.id, 'platformatic');
  return [
    code(row.id),
    categoryCell(row),
    list([...kafkajs.types.map(code), ...tellingClasses(kafkajs.classes)]),
    list([
      ...spellingsOf(row.id, 'rdkafka').codes.map(constantOf),
      ...tellingClasses(spellingsOf(row.id, 'confluent').classes),
    ]),
    list([...platformatic.apiIds.map(code), ...tellingClasses(platformatic.classes)]),
  ];
}

const ROW_HEAD = [
  'Error',
  'Category',
  'kafkajs: `type`, class',
  "node-rdkafka and Confluent: `code`, class in Confluent's KafkaJS API",
  'Platformatic: `apiId`, class',
];

/** One line for each category that has errors which KIP-1050 does not list. */
function otherErrorsByCategory(): string[][] {
  const others = rows.filter(({ inKip }) => !inKip);
  return [...Map.groupBy(others, categoryCell)].map(([category, members]) => [
    category,
    list(members.map(({ id }) => code(id))),
  ]);
}

function overrideCells({ clients, rows: ids, field, category, reason }: CategoryOverride): string[] {
  const errors = ids?.map(code).join(' or ') ?? 'Any';
  return [
    list(profiles.filter(({ id }) => clients.includes(id)).map(({ label }) => label)),
    field ? `${errors}, if ${code(field[0])} is ${code(String(field[1]))}` : errors,
    category,
    reason,
  ];
}

/** One line for each state in which an operation's failure can leave its transaction. */
function stateLines(failed: Operation): string[][] {
  const survivable = CATEGORIES.filter((category) => stateAfter(failed, category) !== 'defunct');
  return [...new Set(survivable.map((category) => stateAfter(failed, category)))].map((state) => [
    failed,
    list(survivable.filter((category) => stateAfter(failed, category) === state)),
    state,
    list(OPERATIONS.filter((next) => isAccepted(state, next, failed))),
  ]);
}

const formatted = (text: string): Promise<string> =>
  format(text, { parser: 'markdown', singleQuote: true, printWidth: 110 });

/** The text of docs/reference/taxonomy.md: the taxonomy and how its rows show up, as Markdown, formatted. */
export function taxonomyDocument(): Promise<string> {
  const text = `# The error taxonomy

<!-- Generated from src/taxonomy and src/clients by npm run docs: change those. -->

The rules take each error's category from these tables, apart from a few [overrides](#overrides). The categories are those of
[KIP-1050](https://cwiki.apache.org/confluence/display/KAFKA/KIP-1050%3A+Consistent+error+handling+for+Transactions).
To look up one error by any of its names, run [\`npx --no -- kafka-transactions taxonomy NAME\`](../cli.md#taxonomy). That also prints its protocol code, its superclasses and the operations that raise it.

## Categories

${table(
  ['Category', 'Base exception', 'The producer afterwards'],
  CATEGORIES.map((category) => {
    const { baseException, producerAfter } = categoryDoc(category);
    return [category, code(baseException), producerAfter];
  }),
)}

An error that is not listed is application-recoverable.

[Recovering after an error](../recovery.md) says what to do. The last column is what KIP-1050 specifies; [the Node.js clients differ](../recovery.md#keeping-the-producer-after-some-errors).

## Transaction states

After any other error the producer is unusable, and must be closed. So is a kafkajs producer after every failed commit or abort.

${table(
  ['Failed call', 'Categories', 'State', 'Accepted calls'],
  (['send', 'sendOffsets', 'commit', 'abort'] as const).flatMap(stateLines),
)}

## The exceptions of KIP-1050

Each client's column lists the values that a handler can test for, on the error or on its causes. A client uses no other spelling.

${table(
  ROW_HEAD,
  rows.filter(({ inKip }) => inKip).map((row) => rowCells(row)),
)}

## Other errors

KIP-1050 does not list these. Each takes the category of its superclass, or is application-recoverable if no superclass
has one. The [\`taxonomy\` command](../cli.md#taxonomy) prints each client's spelling, and also finds an error by that spelling.

${table(['Category', 'Errors'], otherErrorsByCategory())}

## Overrides

For these errors, the client's behaviour decides the category instead of the tables above. The first line that applies counts.

${table(['Client', 'Errors', 'Category', 'Reason'], CATEGORY_OVERRIDES.map(overrideCells))}

## How each client presents errors

- After its own retries, kafkajs throws \`KafkaJSNumberOfRetriesExceeded\` with the listed error in \`cause\`. It can wrap an error that it
  does not retry in \`KafkaJSNonRetriableError\`. It reports every code that it does not know as \`KAFKAJS_UNKNOWN_ERROR_CODE\` (-99).
- kafkajs sends old request versions. The broker therefore answers \`INVALID_PRODUCER_EPOCH\` in place of \`PRODUCER_FENCED\` and
  \`INVALID_TXN_STATE\` in place of \`TRANSACTION_ABORTABLE\`, and never checks group membership for \`sendOffsets\`.
- In Confluent's KafkaJS API, an error's \`retriable\`, \`fatal\` and \`abortable\` are
  always false; its \`type\` is the name of the code, or -1 where the code has no name or several.
- node-rdkafka's \`isFatal\`, \`isRetriable\` and \`isTxnRequiresAbort\` exist only on errors of init, sendOffsets, commit and abort.
- Platformatic wraps a broker's \`ProtocolError\` in a \`ResponseError\` or \`MultipleErrors\`. Use \`findBy\` to find it.

## Known issues

${table(
  ['Issue', 'Affects', 'What is wrong', 'What a client sees'],
  knownIssues.map(({ id, affects, summary, seenBy }) => [
    `[${id}](https://issues.apache.org/jira/browse/${id})`,
    affects,
    summary,
    seenBy.map(({ operation, effect }) => `${operation}: ${effect}`).join(' '),
  ]),
)}
`;
  return formatted(text);
}
