/*
 * Records what a program does when the abort after a failed call is refused. A client refuses it after
 * fencing and while a commit is in doubt, so a program that recovers from a failed abort has handled both:
 *
 *   catch (error) { await tx.abort().catch(() => process.exit(1)); throw error; }
 */
import {
  has,
  MAX_REACTIONS,
  Status,
  type ErrorOrigin,
  type ErrorRecord,
  type Reaction,
} from '../../../domain/errors.ts';
import { isWithin, type Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { overlap } from '../../../domain/variants.ts';
import { errorsIn } from '../../../engine/errors/error-flow.ts';
import { reactionsTo } from '../../../engine/errors/reactions.ts';
import type { Exit, Interpreter } from '../../../engine/interpreter.ts';
import type { Observer } from '../../../kafka/events.ts';
import { isGuarded } from '../../queries/sole-error.ts';
import { isUnusedEffect } from './unused-effects.ts';

/** A path from a refused abort to the end of its entry point, or to the next begin. */
export interface Refusal {
  /** The error that has led to the abort. */
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly abortError: ErrorRecord;
  /** Undefined if the path begins another transaction. */
  readonly exit: Exit | undefined;
}

/** Its answers are final once all entry points have run. */
export class RefusedAborts implements Observer {
  /** By the call that has failed first. */
  readonly #refusals = new Map<Site, Refusal[]>();
  /** For each abort, the errors of the paths on which it has succeeded. */
  readonly #aborted = new Map<Site | undefined, ErrorOrigin[]>();

  private readonly interpreter: Interpreter;
  private readonly isRecoverySeen: (error: ErrorRecord, origin: ErrorOrigin) => boolean;

  constructor(
    interpreter: Interpreter,
    isRecoverySeen: (error: ErrorRecord, origin: ErrorOrigin) => boolean,
  ) {
    this.interpreter = interpreter;
    this.isRecoverySeen = isRecoverySeen;
  }

  #note({ errors }: State, exit: Exit | undefined): void {
    const abortError = errors.find(({ table }) => table?.operation === 'abort');
    for (const error of errors) {
      if (error === abortError || has(error, Status.Restarted)) continue;
      for (const origin of error.origins) {
        if (abortError) this.#refusals.getOrInsert(origin.site, []).push({ error, origin, abortError, exit });
        else if (error.abort) this.#aborted.getOrInsert(error.abort, []).push(origin);
      }
    }
  }

  readonly exit = (exit: Exit): void => {
    if (exit.kind !== 'side') this.#note(exit.state, exit);
  };

  readonly operation: Required<Observer>['operation'] = ({ state, operation }) => {
    if (operation === 'begin') this.#note(state, undefined);
  };

  /** The paths on which the abort after one of an origin's variants is refused. */
  after({ site, mask }: ErrorOrigin): Refusal[] {
    return (this.#refusals.get(site) ?? []).filter(({ origin }) => overlap(origin.mask, mask));
  }

  /** Whether a path on which the abort succeeds has this effect too. Undefined if that is not known. */
  isAlsoAfterSuccess({ error }: Refusal, effect: Reaction): boolean | undefined {
    const aborted = this.#aborted.get(error.abort) ?? [];
    if (aborted.some(({ reactions }) => reactions.includes(effect))) return true;
    const areAllListed = aborted.every(({ reactions }) => reactions.length < MAX_REACTIONS);
    return aborted.length > 0 && areAllListed ? false : undefined;
  }

  /** Whether only the refusal leads to an unknown call, a flag or a result: `tx.abort().catch(onFatal)`. */
  #hasOwnEffect(refusal: Refusal, harmless: ReadonlySet<Site>): boolean {
    const { abortError } = refusal;
    return abortError.origins.every((origin) =>
      reactionsTo(this.interpreter, origin).some((effect) => {
        if (harmless.has(effect.site) || isUnusedEffect(this.interpreter, effect.site)) return false;
        const isShared = this.isAlsoAfterSuccess(refusal, effect);
        if (isShared !== undefined) return !isShared;
        return isGuarded(abortError) && origin.handler !== undefined && isWithin(effect.site, origin.handler);
      }),
    );
  }

  /**
   * Whether the program acts on the refusal as a result: `if (!aborted.ok) throw new Exit(aborted.error)`.
   */
  #isActedOn({ abortError, exit }: Refusal): boolean {
    if (exit?.kind !== 'throw' || !has(abortError, Status.Returned)) return false;
    return (errorsIn(this.interpreter, exit.state, [exit.value], 'all') & abortError.bit) !== 0;
  }

  /**
   * Whether a path exits, gives the producer up, or tells other code of the refusal.
   *
   * @param harmless - The effects that do not count, such as alerts.
   */
  isAnswered(refusal: Refusal, harmless: ReadonlySet<Site> = new Set()): boolean {
    const { error, origin, abortError, exit } = refusal;
    return (
      exit?.kind === 'exit' ||
      (exit?.kind === 'throw' && exit.entry.kind === 'module') ||
      has(error, Status.ClosedOrReplaced) ||
      this.#hasOwnEffect(refusal, harmless) ||
      this.#isActedOn(refusal) ||
      // A path behind an undecided test may be infeasible: `if (isStopping) return; process.exit(1);`
      abortError.origins.every(({ doubt }) => doubt && !isUnusedEffect(this.interpreter, doubt.site)) ||
      this.isRecoverySeen(error, origin)
    );
  }
}
