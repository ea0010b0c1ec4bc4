import { appearancesOf, type Appearance, type Appearances } from '../clients/appearances.ts';
import { knownNames, rowsCalled, type Called } from '../clients/called.ts';
import { constantsOf, profileOf, profiles, type ClientId, type ErrorLayer } from '../clients/index.ts';
import type { Paint } from './terminal/paint.ts';
import { HEADINGS } from './map/words.ts';
import { wrappedLines } from './terminal/wrap.ts';
import {
  CATEGORIES,
  categoryDoc,
  categoryOf,
  knownIssues,
  leavesProducerUsable,
  OPERATIONS,
  rowOf,
  rows,
  supersOf,
  type Category,
  type Operation,
  type Row,
  type RowId,
} from '../taxonomy/index.ts';
import { closeNames } from '../support/syntax/close-names.ts';
import { TAXONOMY_HELP } from './help.ts';
import { parsed } from './options.ts';
import { wantsColor, widthOf, type Io } from './terminal/io.ts';
import { painter } from './terminal/paint.ts';
import { UsageError } from './usage-error.ts';

/** `kafka-transactions taxonomy`: returns the exit code. */
export function taxonomyCommand(args: readonly string[], io: Io): number {
  // A negative error code such as -185 is not an option, so put `--` before it.
  const code = args.findIndex((arg) => /^-\d+$/.test(arg));
  const given = code < 0 || args.includes('--') ? args : [...args.slice(0, code), '--', ...args.slice(code)];
  const options = {
    json: { type: 'boolean' },
    color: { type: 'boolean' },
  } as const;
  const { values, positionals } = parsed(given, options, TAXONOMY_HELP);
  const [asked, ...more] = positionals;
  if (more.length > 0) throw new UsageError(`Expected one error, but got ${positionals.join(', ')}.`);
  const paint = painter(wantsColor(values.color, io));
  const width = Math.min(widthOf(io), 140);

  if (asked === undefined) {
    io.stdout.write(values.json ? jsonText(rows.map((row) => rowData(row))) : tableText(width, paint));
    return 0;
  }
  const matches = rowsCalled(asked);
  const ids = [...new Set(matches.map((match) => match.row))];
  if (ids.length === 0) {
    const close = closeNames(asked, knownNames());
    throw new UsageError(
      `Unknown error '${asked}'.${close.length > 0 ? ` Did you mean ${close.join(' or ')}?` : ''} An error that is not in the table is handled as application-recoverable (KIP-1050).`,
    );
  }
  if (values.json) io.stdout.write(jsonText(ids.map((id) => rowData(rowOf(id)))));
  else if (ids.length === 1) for (const id of ids) io.stdout.write(rowText(rowOf(id), width, paint));
  else io.stdout.write(severalText(asked, ids, matches, width, paint));
  return 0;
}

function rowData(row: Row): Record<string, unknown> {
  const operations = row.raisedBy.map((operation) => [operation, categoryOf(row.id, operation)] as const);
  return {
    ...row,
    supers: supersOf(row.id),
    operations: Object.fromEntries<Category>(operations),
    clients: Object.fromEntries<readonly Appearances[]>(
      profiles.map(({ id }) => [id, appearancesOf(row.id, id)]),
    ),
  };
}

const jsonText = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

const protocolOf = ({ protocolName, protocolCode }: Row): string =>
  protocolName === null ? 'no broker sends it' : `${protocolName}, ${String(protocolCode)}`;

/** The categories of a row, each with the operations for which it applies. */
function categoriesOf(
  row: Row,
): readonly { readonly category: Category; readonly operations: readonly Operation[] }[] {
  return CATEGORIES.map((category) => ({
    category,
    operations: OPERATIONS.filter(
      (operation) => row.raisedBy.includes(operation) && categoryOf(row.id, operation) === category,
    ),
  })).filter(({ operations }) => operations.length > 0);
}

/** Indents an item of a list, and its continuation lines further. */
const hanging = (line: string, index: number): string => `${index === 0 ? '    ' : '      '}${line}`;

function tableText(width: number, paint: Paint): string {
  const out: string[] = [];
  for (const category of CATEGORIES) {
    out.push(
      paint('strong', HEADINGS[category]),
      ...wrappedLines(categoryDoc(category).duty, width - 2).map((line) => `  ${line}`),
    );
    for (const row of rows) {
      const found = categoriesOf(row).find((entry) => entry.category === category);
      if (!found) continue;
      const isOnlyCategory = categoriesOf(row).length === 1;
      const after = isOnlyCategory ? '' : `, after ${found.operations.join(', ')}`;
      out.push(...wrappedLines(`${row.id} (${protocolOf(row)})${after}`, width - 6).map(hanging));
    }
    out.push('');
  }
  out.push(paint('strong', 'Never sent to a producer'));
  for (const row of rows.filter(({ raisedBy }) => raisedBy.length === 0)) {
    out.push(...wrappedLines(`${row.id} (${protocolOf(row)})`, width - 6).map(hanging));
  }
  out.push('');
  out.push(...wrappedLines('Every other error is handled as application-recoverable (KIP-1050).', width));
  return `${out.join('\n')}\n`;
}

/** A field's value, with the name of its constant for the librdkafka clients. */
function codeText(code: string | number | boolean, client: ClientId): string {
  if (typeof code === 'string') return `'${code}'`;
  const [name] = constantsOf(client).find(([, value]) => value === code) ?? [];
  return name === undefined ? String(code) : `${name} (${String(code)})`;
}

/** An error as a program sees it: `KafkaJSProtocolError { type: 'REQUEST_TIMED_OUT', code: 7 }`. */
function layerText({ classes, fields }: ErrorLayer, client: ClientId): string {
  const [nearest = 'Error'] = classes;
  // Leave out the flags that are false, and a `name` that repeats the class.
  const shown = Object.entries(fields).filter(
    ([name, value]) => value !== false && !(name === 'name' && value === nearest),
  );
  const inside = shown.map(([name, value]) => `${name}: ${codeText(value, client)}`).join(', ');
  return inside === '' ? nearest : `${nearest} { ${inside} }`;
}

function formText({ layers, inner }: Appearance, client: ClientId): string {
  const chain = layers.map((layer) => layerText(layer, client)).join(', caused by ');
  return inner.length === 0
    ? chain
    : `${chain}, containing ${inner.map((layer) => layerText(layer, client)).join(' and ')}`;
}

const anyOf = (names: readonly string[]): string =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names);

/** The operations after which an error breaks a client's producer, although KIP-1050 leaves it usable. */
function operationsThatBreak(row: Row, client: ClientId): Operation[] {
  const { reusableAfterFailedSend, stuckAfterFailedEnd } = profileOf(client).behaviour;
  const raising = appearancesOf(row.id, client).flatMap(({ operations }) => operations);
  const breaking: readonly Operation[] = [
    ...(reusableAfterFailedSend === 'always' ? [] : (['send'] as const)),
    ...(stuckAfterFailedEnd ? (['commit', 'abort'] as const) : []),
  ];
  return breaking.filter(
    (operation) => raising.includes(operation) && leavesProducerUsable(categoryOf(row.id, operation)),
  );
}

/**
 * Whether the producer can be used after these operations. The clients that fall short of KIP-1050 come
 * first.
 */
function producerText(row: Row, operations: readonly Operation[], otherwise: string): string {
  const exceptions = profiles.flatMap(({ id, label }) => {
    const breaking = operationsThatBreak(row, id).filter((operation) => operations.includes(operation));
    return breaking.length > 0 ? `with ${label} after a failed ${anyOf(breaking)}` : [];
  });
  return exceptions.length > 0
    ? `recreate it ${exceptions.join(', and ')}; otherwise ${otherwise}`
    : otherwise;
}

/** How one client raises an error, and when its producer must be recreated. */
function clientLines(row: Row, client: ClientId, width: number, paint: Paint): string[] {
  const out: string[] = [];
  const appearances = appearancesOf(row.id, client);
  if (appearances.length === 0) out.push('  never raised by a producer');
  for (const { operations, forms } of appearances) {
    out.push(
      ...wrappedLines(`after ${operations.join(', ')}`, width - 2).map((line) => paint('faint', `  ${line}`)),
    );
    for (const form of forms) out.push(...wrappedLines(formText(form, client), width - 6).map(hanging));
  }
  const breaking = operationsThatBreak(row, client);
  const advice = `After a failed ${anyOf(breaking)}, recreate the producer with this client.`;
  if (breaking.length > 0) out.push(...wrappedLines(advice, width - 2).map((line) => `  ${line}`));
  return out;
}

/** The page of one error. */
function rowText(row: Row, width: number, paint: Paint): string {
  const out: string[] = [];
  const item = (label: string, text: string): void => {
    const indent = 14;
    const [first = '', ...rest] = wrappedLines(text, Math.max(20, width - indent));
    out.push(
      `${paint('faint', label.padEnd(indent))}${first}`,
      ...rest.map((line) => ' '.repeat(indent) + line),
    );
  };

  out.push(paint('strong', row.id));
  item('protocol', protocolOf(row));
  item('extends', supersOf(row.id).join(' > ') || '–');
  for (const { category, operations } of categoriesOf(row)) {
    const { duty, producerAfter } = categoryDoc(category);
    out.push('', paint('strong', HEADINGS[category]));
    item('after', operations.join(', '));
    item('what to do', duty);
    item('the producer', producerText(row, operations, producerAfter));
  }
  out.push('');
  for (const { id, label } of profiles) {
    out.push(paint('strong', label), ...clientLines(row, id, width, paint));
  }

  const beforeKip = [...new Set(Object.values(row.before).filter((earlier) => earlier !== null))];
  if (beforeKip.length > 0 || row.comment !== null) out.push('');
  if (beforeKip.length > 0) item('before', beforeKip.join('; '));
  if (row.comment !== null) item('note', row.comment);
  for (const issue of knownIssues) {
    const namesError = issue.seenBy.some(
      ({ effect }) => row.protocolName !== null && effect.includes(row.protocolName),
    );
    if (namesError) item(issue.id, `${issue.summary} (${issue.affects})`);
  }
  item('source', row.source);
  return `${out.join('\n')}\n`;
}

/** The list of the errors that one name or code matches. `match.as` is a client's id, or the kind of name. */
function severalText(
  asked: string,
  ids: readonly RowId[],
  called: readonly Called[],
  width: number,
  paint: Paint,
): string {
  const where = [...new Set(called.map((match) => match.as))].map((as) => {
    const fields = new Set(called.flatMap((match) => (match.as === as ? (match.field ?? []) : [])));
    const profile = profiles.find((candidate) => candidate.id === as);
    return profile ? `the ${[...fields].join(' or ')} in ${profile.label}` : `the ${as}`;
  });
  const out = wrappedLines(`${asked} (${where.join(', ')}) matches ${ids.length} errors:`, width);
  for (const id of ids) {
    const categories = categoriesOf(rowOf(id)).map(({ category }) => category);
    out.push(`  ${paint('strong', id)} ${categories.join(' or ')}`);
  }
  return `${out.join('\n')}\n`;
}
