// The error codes at the end of a printed runner, from the taxonomy.

import { LIBRDKAFKA_CODES } from '../../src/clients/codes/librdkafka.ts';
import { profileOf } from '../../src/clients/index.ts';
import { categoryOf, OPERATIONS, rowOf, rows, type Category, type RowId } from '../../src/taxonomy/index.ts';

const having =
  (category: Category) =>
  ({ row }: Code): boolean =>
    categoryOf(row, 'send') === category;

/** A purge is reported only to the sends whose records it drops. */
const isOfSends = ({ name, row }: Code): boolean =>
  name.startsWith('ERR__PURGE') || categoryOf(row, 'send') !== categoryOf(row, 'commit');

const LISTS: Readonly<Record<string, (code: Code) => boolean>> = {
  RETRIABLE: having('producer-retriable'),
  REFRESH_RETRIABLE: having('producer-refresh-retriable'),
  ABORTABLE: (code) => having('producer-abortable')(code) && !isOfSends(code),
  ABORTABLE_FROM_SEND: (code) => having('producer-abortable')(code) && isOfSends(code),
  INVALID_CONFIGURATION: having('invalid-configuration'),
};

interface Code {
  readonly name: string;
  readonly code: number;
  readonly row: RowId;
}

const PROTOCOL_CODES = rows.flatMap(({ id, protocolName: name, protocolCode: code }): Code[] =>
  name === null || code === null ? [] : [{ name, code, row: id }],
);

/**
 * librdkafka's own codes. One that stands for several errors takes the row that a send, or else another
 * operation, lists first.
 */
function localCodes(): Code[] {
  const variants = (['send', ...OPERATIONS] as const).flatMap((operation) =>
    profileOf('confluent').variantsOf(operation, 'promise'),
  );
  return Object.entries(LIBRDKAFKA_CODES).flatMap(([name, code]) => {
    const row = variants.find(({ layers: [{ fields }] }) => fields['code'] === code)?.row;
    // ERR__FATAL only says that an earlier error has ended the producer.
    if (!name.startsWith('ERR__') || name === 'ERR__FATAL') return [];
    return row === undefined || row === 'local' || row === 'unknown' ? [] : [{ name, code, row }];
  });
}

/** Declares the lists of runners/error-codes.d.ts that `names` has, and INVALID_TXN_STATE. */
export function runnerCodes(names: readonly string[], isLibrdkafka: boolean): string {
  const codes = [...PROTOCOL_CODES, ...(isLibrdkafka ? localCodes() : [])];
  const lists = Object.entries(LISTS)
    .filter(([list]) => names.includes(list))
    .flatMap(([list, belongs]) => [
      `const ${list} = [`,
      ...codes
        .filter(belongs)
        .sort((a, b) => Math.abs(a.code) - Math.abs(b.code))
        .map(({ name, code }) => `  ${code}, // ${name}`),
      '];',
    ]);
  return [
    '// Error codes by category, generated from the table of `kafka-transactions taxonomy`. All others are application-recoverable.',
    ...lists,
    '/** Abortable only from a send. */',
    `const INVALID_TXN_STATE = ${String(rowOf('InvalidTxnStateException').protocolCode)};`,
  ].join('\n');
}
