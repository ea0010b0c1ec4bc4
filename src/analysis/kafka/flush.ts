/*
 * node-rdkafka's `flush` fails if its timeout ends while records are still queued. That counts as an error of
 * the sends so far, but the transaction stays usable: a commit waits for those records, so producing them
 * again commits them twice.
 */
import { oncePer } from '../../support/memoize.js';
import type { ClientId, ErrorVariant } from '../../clients/index.js';
import { newError, Status, withStatus } from '../domain/errors.js';
import { throwing, type Outcome } from '../domain/state.js';
import { tableOf, type VariantTable } from '../domain/variants.js';
import { shouldExploreFailure } from '../engine/later-failures.js';
import type { Interpreter } from '../engine/interpreter.js';
import type { ClientCall } from './events.js';

const flushTable = oncePer((errors: readonly ErrorVariant[], client: ClientId) =>
  tableOf(client, 'send', 'callback', errors),
);

/**
 * The path on which a flush fails. There is none for another method, if no record can be queued, or if the
 * path already has an error.
 */
export function flushFailures(
  interpreter: Interpreter,
  { client, name, method: { flushErrors }, producer, invocation: { state, site } }: ClientCall,
  bitOf: (table: VariantTable) => number,
): Outcome[] {
  const session = state.sessionOf(producer);
  if (!flushErrors || !session) return [];
  const mayHaveQueuedRecords = !session.end && !session.isClosed && session.payloads.length > 0;
  if (!mayHaveQueuedRecords) return [];
  // Nothing fails in a second call, or in code that is run only for its values.
  if (interpreter.previous || interpreter.isValuesOnly) return [];
  if (state.errors.length > 0 || !shouldExploreFailure(interpreter, state, site)) return [];

  const { begin, payloads } = session;
  const table = flushTable(flushErrors, client);
  const call = { site, table, method: name, producer, begin };
  const error = newError(bitOf(table), producer, { site, call, begin, mask: table.all, payloads });
  const failed = state.fork();
  failed.putError(withStatus(error, Status.Queued));
  return [throwing(failed, interpreter.values.term('error', [], { taint: error.bit }))];
}
