import { format } from 'prettier';
import { LIBRDKAFKA_CODES } from '../../src/clients/codes/librdkafka.js';
import { profiles, spellingsOf } from '../../src/clients/index.js';
import { CATEGORY_OVERRIDES, type CategoryOverride } from '../../src/clients/overrides.js';
import { CATEGORIES, categoryDoc, knownIssues, rows, type Api, type Row } from '../../src/taxonomy/index.js';

/** A Markdown table of a head and rows of cells. */
function table(head: readonly string[], body: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...body.map(line)].join('\n');
}

const code = (text: string | number) => `\`${text}\``;
const list = (items: readonly string[]) => (items.length === 0 ? '–' : items.join(', '));

function handling(row: Row, api: Api): string {
  const since = row.after[api];
  if (since === null) return '–';
  const before = row.before[api];
  return before === null ? since : `${since} (was: ${before})`;
}

function rowCells(row: Row): string[] {
  const protocol = row.protocolName === null ? '–' : `${code(row.protocolName)} (${row.protocolCode ?? ''})`;
  return [
    code(row.id),
    protocol,
    row.extends === null ? '–' : code(row.extends),
    handling(row, 'producerApi'),
    handling(row, 'transactionApi'),
    list([...row.raisedBy]),
    row.comment ?? '',
  ];
}

const ROW_HEAD = [
  'Error',
  'In the protocol',
  'Extends',
  'Producer API',
  'Transaction API',
  'Raised by',
  'Note',
];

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

function spellingCells({ id }: Row): string[] {
  const kafkajs = spellingsOf(id, 'kafkajs');
  const confluent = spellingsOf(id, 'confluent');
  const rdkafka = spellingsOf(id, 'rdkafka');
  const platformatic = spellingsOf(id, 'platformatic');
  return [
    code(id),
    list([...kafkajs.types.map(code), ...tellingClasses(kafkajs.classes)]),
    list(tellingClasses(confluent.classes)),
    list(rdkafka.codes.map(constantOf)),
    list([...platformatic.apiIds.map(code), ...tellingClasses(platformatic.classes)]),
  ];
}

const SPELLING_HEAD = [
  'Error',
  'kafkajs: `type`, class',
  'Confluent, KafkaJS API: class (the code is in the next column)',
  'node-rdkafka and Confluent: `code`',
  'Platformatic: `apiId`, class',
];

function overrideCells({ clients, rows: ids, field, category, reason }: CategoryOverride): string[] {
  const errors = ids?.map(code).join(' or ') ?? 'Any';
  return [
    list(profiles.filter(({ id }) => clients.includes(id)).map(({ label }) => label)),
    field ? `${errors}, if ${code(field[0])} is ${code(String(field[1]))}` : errors,
    category,
    reason,
  ];
}

/** The text of docs/taxonomy.md: the taxonomy and how its rows show up, as Markdown, formatted. */
export function taxonomyDocument(): Promise<string> {
  const text = `# The error taxonomy

<!-- Generated from src/taxonomy and src/clients by npm run docs:taxonomy: change those. -->

The rules take the category of an error from this table, apart from a few [overrides](#overrides). It restates
[KIP-1050](https://cwiki.apache.org/confluence/display/KAFKA/KIP-1050%3A+Consistent+error+handling+for+Transactions), and adds the
other errors that a transactional producer can raise. \`npx kafka-transactions taxonomy NAME\` [looks up one error](command-line.md#taxonomy).

## Categories

${table(
  ['Category', 'Base exception', 'What the application does', 'The producer afterwards'],
  CATEGORIES.map((category) => {
    const { baseException, duty, producerAfter } = categoryDoc(category);
    return [category, code(baseException), duty, producerAfter];
  }),
)}

An error that is not listed is application-recoverable.

The last column is what KIP-1050 specifies. Two clients differ from it: whatever the category,
[recreate the producer](broker.md#what-the-broker-showed) after a failed send with kafkajs or Platformatic, and after a failed commit or
abort with kafkajs.

## The exceptions of KIP-1050

The Producer API column applies to send. The Transaction API column applies to init, begin, sendOffsets, commit and abort. If one
of them is empty, the other applies. "Was" gives the Java client's handling before KIP-1050.

${table(
  ROW_HEAD,
  rows.filter(({ inKip }) => inKip).map((row) => rowCells(row)),
)}

## Other errors

KIP-1050 does not list these. Each takes the category of its superclass, or is application-recoverable if no superclass
has one. Names and codes come from Kafka's protocol error table.

${table(
  ROW_HEAD,
  rows.filter(({ inKip }) => !inKip).map((row) => rowCells(row)),
)}

## Overrides

For these errors, the client decides what can follow, whatever the row says. The first line that applies counts. Every other error has the
category of its row.

${table(['Client', 'Errors', 'Category', 'Reason'], CATEGORY_OVERRIDES.map(overrideCells))}

## Spellings in each client

These are the values that a handler can test for, on the error or on its causes. A client never uses a spelling that is not listed.

${table(
  SPELLING_HEAD,
  rows.map((row) => spellingCells(row)),
)}

- After its own retries, kafkajs throws \`KafkaJSNumberOfRetriesExceeded\` with the listed error in \`cause\`. It can wrap an error that it
  does not retry in \`KafkaJSNonRetriableError\`. It reports every code that it does not know as \`KAFKAJS_UNKNOWN_ERROR_CODE\` (-99).
- kafkajs sends old request versions. The broker therefore answers \`INVALID_PRODUCER_EPOCH\` in place of \`PRODUCER_FENCED\` and
  \`INVALID_TXN_STATE\` in place of \`TRANSACTION_ABORTABLE\`, and never checks group membership for \`sendOffsets\`.
- The KafkaJS API of Confluent's package has the codes of the node-rdkafka column. Its \`retriable\`, \`fatal\` and \`abortable\` are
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

## Evidence

| Fact | Checked against |
| --- | --- |
| Each error's superclasses, protocol name and code | The \`kafka-clients\` jar of Apache Kafka |
| Error classes, codes, flags and members of each client | The installed client packages |
| Errors from fencing, timeouts, lost responses, refused records and denied access | [A real broker](broker.md) |
| How a client presents the other errors | Injection only: the client's JavaScript runs against a stub that returns the code |
| Which flag and code librdkafka picks for the other errors | Its C source, except for its own codes and the idempotence errors of Produce, which were read |
| Which operations can raise an error | The protocol and the clients' sources. In case of doubt, the operation is listed |
`;
  return format(text, { parser: 'markdown', singleQuote: true, printWidth: 110 });
}
