import type { Category, Operation } from '../taxonomy/index.js';
import type { MapStep } from './handling-map.js';

/*
 * Decides whether a path handles an error. Only a rule's report makes a cell wrong; a cell that is neither handled nor wrong is open.
 *
 * Propagating the error always handles it. Otherwise the work must not be lost: aborting the transaction or closing the producer
 * drops the records, so it counts only if a retry follows. Errors of `init` and `abort` lose no records of their own.
 *
 * Known miss: a `consumer.seek()` after the abort is not seen as a retry, so such a cell is open.
 */

type Kind = MapStep['kind'];

/** Steps that let a caller, a supervisor or other code learn of the error. */
const PROPAGATING: readonly Kind[] = [
  'surfaces',
  'replaced',
  'hidden',
  'returns',
  'hands-on',
  'stores',
  'exits',
];

/** Whether the steps that follow an error of an operation, or an error of the application's `own`, handle it. */
export function isHandled(
  steps: readonly Kind[],
  after: Operation | 'own',
  category: Category | undefined,
): boolean {
  const has = (...kinds: readonly Kind[]): boolean => steps.some((kind) => kinds.includes(kind));
  // A path that repeats the failed call goes on as the repeated call does.
  if (has(...PROPAGATING, 'tries-again')) return true;
  const isRetriable = category === 'producer-retriable' || category === 'producer-refresh-retriable';
  const dropsProducer = has('closes', 'replaces');
  const canAbort =
    after === 'own' || category === 'producer-abortable' || (isRetriable && after !== 'commit');
  const startsOver =
    (dropsProducer || (canAbort && has('aborts'))) && has('begins', 'replays') && !has('swallowed');
  switch (after) {
    case 'init':
      return dropsProducer || (isRetriable && has('begins', 'initialises'));
    case 'abort':
      return dropsProducer || has('yields') || (isRetriable && has('aborts'));
    case 'begin':
      return startsOver || (isRetriable && has('begins', 'initialises'));
    case 'sendOffsets':
      return startsOver || (isRetriable && has('sends-again'));
    case 'commit':
      return startsOver || (isRetriable && has('commits'));
    default:
      return startsOver;
  }
}
