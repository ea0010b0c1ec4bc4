// Generates the lists of error codes at the end of each runner. `npm run runners:codes` writes them.

import { expect, it } from 'vitest';
import { LIBRDKAFKA_CODES } from '../../src/clients/codes/librdkafka.js';
import { profileOf } from '../../src/clients/index.js';
import { categoryOf, OPERATIONS, rowOf, rows, type Category, type RowId } from '../../src/taxonomy/index.js';
import { RUNNER_CLIENTS, runnerSource, type RunnerClient } from './runners.js';

const HEADING = '// Error codes by category, generated';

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

/** librdkafka's own codes. One that stands for several errors takes the row that a send, or else another operation, lists first. */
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

function withCodes(client: RunnerClient): string {
  const [source = ''] = runnerSource(client).split(HEADING);
  const codes = [...PROTOCOL_CODES, ...(client === 'confluent' || client === 'rdkafka' ? localCodes() : [])];
  const lists = Object.entries(LISTS)
    .filter(([list]) => new RegExp(`\\b${list}\\b`).test(source))
    .flatMap(([list, belongs]) => [
      `const ${list} = [`,
      ...codes
        .filter(belongs)
        .sort((a, b) => Math.abs(a.code) - Math.abs(b.code))
        .map(({ name, code }) => `  ${code}, // ${name}`),
      '];',
    ]);
  return [
    `${source}${HEADING} from the table of \`kafka-transactions taxonomy\`. All others are application-recoverable.`,
    ...lists,
    '/** Abortable only from a send. */',
    `const INVALID_TXN_STATE = ${String(rowOf('InvalidTxnStateException').protocolCode)};\n`,
  ].join('\n');
}

it.each(RUNNER_CLIENTS)('the runner for %s has the error codes of the taxonomy', async (client) => {
  await expect(withCodes(client)).toMatchFileSnapshot(`../../runners/${client}/transaction-runner.ts`);
});
