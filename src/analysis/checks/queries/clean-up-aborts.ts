/*
 * Identifies the aborts that only clean up. Such an abort is not reported:
 *
 *   catch (error) { await tx.abort(); await producer.disconnect(); throw error; }
 */
import { profileOf } from '../../../clients/index.js';
import { has, Status, variantsOf, type ErrorRecord, type Reaction } from '../../domain/errors.js';
import { isWithin, type Site } from '../../domain/sites.js';
import type { Exit, Interpreter } from '../../engine/interpreter.js';
import { timeoutVariants } from '../../kafka/errors/effects.js';
import { surfacedAtExit } from './exits.js';
import type { Fates } from '../recovery/fates/fates.js';
import { appendTo } from '../../../support/multimap.js';

/**
 * Whether the handler of a failed commit has to abort. That is so after any error but a timeout, if the
 * client keeps the transaction open and does not mark errors as abortable.
 */
function needsAbort(error: ErrorRecord): boolean {
  if (error.table?.operation !== 'commit') return false;
  const { alwaysFalse, ongoingAfterFailedCommit } = profileOf(error.table.client).behaviour;
  return (
    ongoingAfterFailedCommit &&
    alwaysFalse.includes('abortable') &&
    !(variantsOf(error) & timeoutVariants(error.table))
  );
}

/** Whether the abort was unguarded, so that its error has taken the place of this one in an outer handler. */
function isReplacedByAbortError({ state, site }: Exit, error: ErrorRecord): boolean {
  const abortErrorHandler = state.errors.find(({ table }) => table?.operation === 'abort')?.origins[0]
    ?.handler;
  const handler = error.origins[0]?.handler;
  if (!abortErrorHandler) return false;
  // The abort is guarded: its error is caught inside the handler of this one.
  if (handler && isWithin(abortErrorHandler, handler)) return false;

  const abortsInHandler =
    handler !== undefined && error.abort !== undefined && isWithin(error.abort, handler);
  return abortsInHandler || isWithin(site, abortErrorHandler);
}

/**
 * Whether an effect reports a failure. A falsy constant does not: `producer = undefined` is a part of the
 * recovery, and `return false` claims that nothing was written, although the commit may have succeeded.
 */
const reportsFailure = ({ kind, value }: Reaction): boolean =>
  kind === 'call' || value?.kind !== 'constant' || Boolean(value.value);

/** Whether a path gets past its abort and reports the failure, as `process.exitCode = 1` does. */
function reportsStatus(fates: Fates, exit: Exit, error: ErrorRecord): boolean {
  if (exit.kind !== 'return' || isReplacedByAbortError(exit, error)) return false;
  return error.origins.every((origin) => {
    const reactions = fates.effectsOf(origin);
    // A `result` is what the entry point returns. Without one, the status went to a caller inside this run.
    const isReturnedToKnownCaller =
      has(error, Status.Returned) && reactions.every(({ kind }) => kind !== 'result');
    return isReturnedToKnownCaller || reactions.some(reportsFailure);
  });
}

export class CleanUpAborts {
  /** For each abort, one function for each path through it, which tells whether that path is correct. */
  readonly #verdicts = new Map<Site, (() => boolean)[]>();

  /**
   * Records, for the abort that followed each of `errors`, whether this path has handled the error properly
   * by the time it exits.
   */
  note(interpreter: Interpreter, fates: Fates, exit: Exit, errors: readonly ErrorRecord[]): void {
    for (const error of errors) {
      if (!error.abort) continue;
      const isSurfaced = (surfacedAtExit(interpreter, exit) & error.bit) !== 0;
      const needsNoRecovery =
        (exit.kind === 'exit' && !isReplacedByAbortError(exit, error)) || (isSurfaced && needsAbort(error));
      // Once the producer is closed or replaced, it is enough that the error has reached a handler or unknown
      // code, even if it goes no further.
      const reachesOtherCode = isSurfaced || error.recipient !== undefined;
      const isHandled =
        needsNoRecovery ||
        (has(error, Status.ClosedOrReplaced) && (reachesOtherCode || reportsStatus(fates, exit, error)));
      // If the next call replaces the producer, the error itself must reach other code. `reportsStatus` would
      // mistake the flag that triggers the replacement, such as `isBroken = true`, for such a report.
      const isHandledLater = (): boolean =>
        reachesOtherCode && error.origins.every((origin) => fates.isReplacedLater(error, origin));
      appendTo(this.#verdicts, error.abort, () => isHandled || isHandledLater());
    }
  }

  /** Whether an abort only cleans up. Ask once all entry points have run, since the next call may recover. */
  has(abort: Site): boolean {
    return this.#verdicts.get(abort)?.every((isHandled) => isHandled()) ?? false;
  }
}
