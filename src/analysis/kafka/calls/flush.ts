/*
 * node-rdkafka's `flush` fails if its timeout ends while records are still queued. That counts as an error of
 * the sends so far, but the transaction stays usable: a commit waits for those records, so producing them
 * again commits them twice.
 */
import { oncePer } from '../../../support/memoize.ts';
import type { ClientId, ErrorVariant } from '../../../clients/index.ts';
import { newError, Status, withStatus } from '../../domain/errors.ts';
import { throwing, type Outcome } from '../../domain/state.ts';
import { tableOf, type VariantTable } from '../../domain/variants.ts';
import { shouldExploreFailure } from '../../engine/limits/later-failures.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { ClientCall } from '../events.ts';

/** The errors of a flush, in a table for `send`, so that the checks treat them as those of a failed send. */
const flushTable = oncePer((errors: readonly ErrorVariant[], client: ClientId) =>
  tableOf(client, 'send', 'callback', errors),
);

/** The outcomes in which a call of `flush` fails: one, or none. `bitOf` gives the taint bit for its error. */
export function flushFailures(
  interpreter: Interpreter,
  { client, name, method: { flushErrors }, producer, invocation: { state, site } }: ClientCall,
  bitOf: (table: VariantTable) => number,
): Outcome[] {
  const session = state.sessionOf(producer);
  // Of a client's methods, only `flush` has `flushErrors`.
  if (!flushErrors || !session) return [];
  // Records are queued from the first send until a commit or an abort, which sets `end`.
  const mayHaveQueuedRecords = !session.end && !session.isClosed && session.payloads.length > 0;
  if (!mayHaveQueuedRecords) return [];
  // Nothing fails in a second call (`previous` is then set), or in code that is run only for its values.
  if (interpreter.previous || interpreter.isValuesOnly) return [];
  // A path has one failure at a time, and pruning may skip a failure that other paths have explored.
  if (state.errors.length > 0 || !shouldExploreFailure(interpreter, state, site)) return [];

  const { begin, payloads } = session;
  const table = flushTable(flushErrors, client);
  const call = { site, table, method: name, producer, begin };
  const error = newError(bitOf(table), producer, { site, call, begin, mask: table.all, payloads });
  const failed = state.fork();
  failed.putError(withStatus(error, Status.Queued));
  return [throwing(failed, interpreter.values.term('error', [], { taint: error.bit }))];
}
