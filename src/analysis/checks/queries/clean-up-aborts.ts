/*
 * Identifies the aborts that only clean up. This one may follow a commit or another abort. It is harmless and
 * not reported, because the producer is given up, and the caller learns of the failure:
 *
 *   catch (error) { await tx.abort().catch(log); await producer.disconnect(); throw error; }
 */
import { has, Status, type ErrorRecord, type Reaction } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { Exit, Interpreter } from '../../engine/interpreter.ts';
import { surfacedAtExit } from './exits.ts';
import type { Fates } from '../recovery/fates/fates.ts';

/**
 * Whether the abort's error has taken the place of this one in an outer handler. After
 * `catch (error) { await tx.abort(); throw error; }`, nobody learns that the commit may have succeeded.
 */
function isReplacedByAbortError({ state, site }: Exit, error: ErrorRecord): boolean {
  const abortErrorHandler = state.errors.find(({ table }) => table?.operation === 'abort')?.origins[0]
    ?.handler;
  const handler = error.origins[0]?.handler;
  if (!abortErrorHandler) return false;
  // `await tx.abort().catch(log)` catches the abort's error inside the handler of this one.
  if (handler && isWithin(abortErrorHandler, handler)) return false;

  // The abort's error has left this error's handler, or its own handler is where the process exits.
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
    // `const status = await publish(record)` gets the status inside the entry point, whose code is
    // analysed. Only a `result`, which goes to an unknown caller, must itself report the failure.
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
      // `main().catch(() => process.exit(1))` ends the producer with the process.
      const needsNoRecovery = exit.kind === 'exit' && !isReplacedByAbortError(exit, error);
      // Once the producer is closed or replaced, it is enough that the error has reached a caller's handler,
      // as in `publish(record).catch(console.warn)`, even if it goes no further.
      const reachesOtherCode = isSurfaced || error.recipient !== undefined;
      const isHandled =
        needsNoRecovery ||
        (has(error, Status.ClosedOrReplaced) && (reachesOtherCode || reportsStatus(fates, exit, error)));
      // After `catch (error) { isStale = true; await tx.abort().catch(log); throw error; }`, the next call
      // replaces the producer. `reportsStatus` is not asked here, because it would take the flag for a
      // report.
      const isHandledLater = (): boolean =>
        reachesOtherCode && error.origins.every((origin) => fates.isReplacedLater(error, origin));
      this.#verdicts.getOrInsert(error.abort, []).push(() => isHandled || isHandledLater());
    }
  }

  /** Whether an abort only cleans up. Ask once all entry points have run, since the next call may recover. */
  has(abort: Site): boolean {
    return this.#verdicts.get(abort)?.every((isHandled) => isHandled()) ?? false;
  }
}
