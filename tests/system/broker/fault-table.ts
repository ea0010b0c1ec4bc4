// The table of fault-table.md: each row is produced from an observation and compared with the document, or
// written into it.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { LIBRDKAFKA_CODES } from '../../../src/clients/codes/librdkafka.ts';
import { profileOf } from '../../../src/clients/index.ts';
import { innerOf, layersOf, rowsOf } from '../../harness/clients/observed-error.ts';
import type { TestClient } from './clients/client.ts';
import type { Fault } from './harness/faults.ts';
import { readDocument } from './harness/program.ts';
import type { Observation } from './harness/recovery.ts';

const DOCUMENT = 'tests/system/broker/fault-table.md';
const HEAD =
  '| Fault | Client | The application sees | Committed | What recovers |\n| --- | --- | --- | --- | --- |\n';

const TRANSIENT = /^(?:Network|Timeout)Exception$/;

type Failure = NonNullable<Observation['failure']>;

/** The rows of the taxonomy as which the client's profile lists the error. */
function rowsInProfile({ profile }: TestClient, { operation, error }: Failure): string[] {
  const styles = ['promise', 'callback', 'sync'] as const;
  return styles.flatMap((style) => rowsOf(error, profileOf(profile).variantsOf(operation, style)));
}

/** The most specific name that the error has: that of its innermost cause. */
function errorName(error: unknown): string {
  const { classes = [], fields = {} } = [...layersOf(error), ...innerOf(error)].at(-1) ?? {};
  const [constant] = Object.entries(LIBRDKAFKA_CODES).find(([, code]) => code === fields['errno']) ?? [];
  return `\`${String(fields['apiId'] ?? fields['type'] ?? constant ?? classes[0])}\``;
}

function failureCell(client: TestClient, fault: Fault, failure: Failure | undefined): string {
  if (!failure) return 'nothing';
  const isTransient = rowsInProfile(client, failure).some((row) => TRANSIENT.test(row));
  const name =
    fault.closesConnections && isTransient ? 'network error or time-out' : errorName(failure.error);
  const flags = ['isFatal', 'isRetriable', 'isTxnRequiresAbort'].filter(
    (flag) => layersOf(failure.error)[0]?.fields[flag],
  );
  return [`${failure.operation}: ${name}`, ...flags.map((flag) => `\`${flag}\``)].join(', ');
}

function recoveryCell({ failure, steps, delivered }: Observation): string {
  if (!steps.some((step) => step.endsWith('next transaction'))) return 'new producer';
  if (!delivered.includes('same-producer')) {
    return '**new producer: after an abort, the old one loses its next record**';
  }
  if (!failure) return 'the client retries';
  if (steps.includes('second next transaction')) return 'abort; the next transaction must be aborted too';
  return steps.length > 1 ? (steps[0] ?? '') : `${failure.operation} again`;
}

/** The flags of the profile that an observation bears on. */
function expectBehaviour(client: TestClient, { failure, steps, delivered }: Observation): void {
  const { behaviour } = profileOf(client.profile);
  const isReusable = delivered.includes('same-producer');
  if (failure?.operation === 'begin') expect(isReusable).toBe(!behaviour.ongoingAfterFailedBegin);
  if (failure?.operation !== 'send' && failure?.operation !== 'commit') return;
  const rows = rowsInProfile(client, failure);
  const isTransient = rows.some((row) => TRANSIENT.test(row));
  if (failure.operation === 'commit') {
    if (isTransient) expect(steps.includes('commit again')).toBe(behaviour.resumesCommit);
  } else if (
    behaviour.reusableAfterFailedSend === 'always' &&
    (isTransient || rows.includes('RecordTooLargeException'))
  ) {
    expect(isReusable).toBe(true);
  }
}

/** Checks an observation against the client's profile and against its row in the document. */
export function expectDocumented(client: TestClient, fault: Fault, observation: Observation): void {
  const { failure, delivered } = observation;
  expect(delivered).toEqual([...new Set(delivered)]);
  expect(delivered).toContain('new-producer');
  if (failure) {
    expect(rowsInProfile(client, failure), `the profile lists ${String(failure.error)}`).not.toEqual([]);
  }

  expectBehaviour(client, observation);

  const key = `| ${fault.name} | ${client.name} |`;
  const committed = delivered.includes('struck') ? 'yes' : 'no';
  const row = `${key} ${failureCell(client, fault, failure)} | ${committed} | ${recoveryCell(observation)} |`;

  const [before = '', rest = ''] = readDocument(DOCUMENT).split(HEAD);
  const table = /^(?:\|.*\n)*/.exec(rest)?.[0] ?? '';
  const rows = table.split('\n').filter(Boolean);
  if (process.env['KAFKA_TEST_UPDATE_DOCS']) {
    const updated = [...rows.filter((other) => !other.startsWith(key)), row].sort();
    const text = `${before}${HEAD}${updated.join('\n')}\n${rest.slice(table.length)}`;
    writeFileSync(path.join(import.meta.dirname, '../../..', DOCUMENT), text);
  } else {
    expect(row, `${DOCUMENT}; --update-docs rewrites it`).toBe(rows.find((other) => other.startsWith(key)));
  }
}
