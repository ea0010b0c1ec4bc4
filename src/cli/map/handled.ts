/*
 * Decides whether a path handles an error. Only a rule's report makes a cell wrong; a cell that is neither
 * handled nor wrong is open.
 *
 * Propagating the error always handles it. Otherwise the work must not be lost: aborting the transaction or
 * closing the producer drops the records, so it counts only if the work is retried or the consumer is
 * rewound. Errors of `init` and `abort` lose no records of their own.
 */
import { isRetriable, type Category, type Operation } from '../../taxonomy/index.ts';
import type { MapStep } from './handling-map.ts';

type Kind = MapStep['kind'];

/** What has failed: an operation with an error of a category, or the application's own code. */
export interface MapFailure {
  readonly operation: Operation | 'own';
  readonly category?: Category;
}

/** Steps that report the error to other code or a supervisor. `replaced`: another error is thrown for it. */
const PROPAGATING: readonly Kind[] = ['surfaces', 'replaced', 'returns', 'passes-on', 'stores', 'exits'];

/** Steps that handle a retriable error of each operation. */
const RETRIES: Readonly<Partial<Record<MapFailure['operation'], readonly Kind[]>>> = {
  init: ['initialises'],
  begin: ['replays', 'rewinds'],
  sendOffsets: ['sends-again'],
  commit: ['commits'],
  abort: ['aborts'],
};

export function isHandled(
  steps: readonly { readonly kind: Kind }[],
  { operation, category }: MapFailure,
): boolean {
  const has = (...kinds: readonly Kind[]): boolean => steps.some(({ kind }) => kinds.includes(kind));
  // A path that repeats the failed call goes on as the repeated call does.
  if (has(...PROPAGATING, 'tries-again')) return true;
  const mayRetry = category !== undefined && isRetriable(category);
  if (mayRetry && has(...(RETRIES[operation] ?? []))) return true;
  const dropsProducer = has('closes', 'replaces');
  if (operation === 'init') return dropsProducer;
  // `yields`: the abort's error is dropped, and the error that led to the abort propagates.
  if (operation === 'abort') return dropsProducer || has('yields');
  // After a retriable error of the commit, an abort does not help: the commit may have succeeded.
  const canAbort =
    operation === 'own' || category === 'producer-abortable' || (mayRetry && operation !== 'commit');
  return (dropsProducer || (canAbort && has('aborts'))) && has('replays', 'rewinds');
}
