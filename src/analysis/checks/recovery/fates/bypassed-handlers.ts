/*
 * Finds the handlers that would recover, but never get the error, because their `try` returns a promise
 * without `await`. Each is executed once to see what it would do, and bypassed-recovery.ts reports it:
 *
 *   try { return transact(record); } catch (error) { await renew(); throw error; }
 */
import { has, Status, type ErrorRecord } from '../../../domain/errors.ts';
import type { Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import { STOPPED } from '../../../engine/entry-points/second-call.ts';
import { unusableVariants } from '../../../kafka/errors/effects.ts';
import type { Observer } from '../../../kafka/events.ts';
import { isInTransaction } from './recoveries.ts';
import { soleError } from '../../queries/sole-error.ts';

export interface Bypass {
  /** The call whose promise is returned. */
  readonly call: Site;
  readonly handler: Site;
}

/**
 * The variants for which a handler keeps the producer: it neither closes nor replaces it, nor stops what
 * would make the next call (`STOPPED`). `states` lacks the paths that exit the process.
 */
function keptVariantsIn(states: readonly State[], { bit, producer }: ErrorRecord): bigint {
  return states
    .filter((state) => !(state.marks & STOPPED) && !state.sessionOf(producer)?.isClosed)
    .flatMap(({ errors }) =>
      errors.filter((error) => error.bit === bit && !has(error, Status.ClosedOrReplaced)),
    )
    .flatMap(({ origins }) => origins)
    .reduce((variants, { mask }) => variants | mask, 0n);
}

export class BypassedHandlers {
  /** For each failed operation, the handler that its error bypasses. Undefined if that would not recover. */
  readonly byOperation = new Map<Site, Bypass | undefined>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly bypassed: Required<Observer>['bypassed'] = (state, call, handler, runHandler) => {
    const error = soleError(state);
    if (!error?.table || !isInTransaction(error) || has(error, Status.ClosedOrReplaced)) return;

    const newOrigins = error.origins.filter(({ site }) => !this.byOperation.has(site));
    if (newOrigins.length === 0) return;

    const kept = keptVariantsIn(runHandler(), error);
    for (const { site, mask } of newOrigins) {
      const recoveredVariants = mask & unusableVariants(error.table) & ~kept;
      // If the step budget is used up, the handler's paths just end, which would look like an exit.
      const recovers = this.interpreter.stepsLeft > 0 && recoveredVariants !== 0n;
      this.byOperation.set(site, recovers ? { call, handler } : undefined);
    }
  };
}
