/*
 * Records how a call tells other code about a failure: by passing its error on, or through shared state. A
 * check such as swallowed.ts then stays silent, and asks for this through fates.ts. `this.hasFailed = true`
 * is a signal. `this.batch = []`, `failures++` and `lastRun = Date.now()` do not say that the producer is
 * broken.
 */
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../../domain/errors.ts';
import { isEmptyCollection } from '../../../domain/heap.ts';
import { sharedAddresses } from '../../../domain/reachability.ts';
import { isWithin, entrySiteOf, type Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { Flag, hasFlag, PROGRESS, shapeOf, type Value } from '../../../domain/values.ts';
import { isSubset } from '../../../domain/variants.ts';
import type { Exit, Interpreter } from '../../../engine/interpreter.ts';
import type { Observer } from '../../../kafka/events.ts';
import { surfacedAtExit } from '../../queries/exits.ts';

/**
 * Whether a write only puts back what the call has read, as in `const batch = buffer; ...; buffer = batch`.
 *
 * @param name - The name of the field, or an empty string for a variable.
 */
function isRestored(value: Value | undefined, address: Value, name: string): boolean {
  if (value?.kind !== 'term') return false;
  if (value.op === 'typed') return isRestored(value.args[0], address, name); // look through a declared type
  // Reading a location that other entry points assign gives a `shared` term, which names that location.
  return value.op === 'shared' && value.args[0] === address && value.name === name;
}

/** A count, a timestamp or a client object does not tell its reader that something has failed. */
const canSignalFailure = (value: Value): boolean =>
  !hasFlag(value, Flag.Counter | Flag.Volatile) && shapeOf(value)?.is !== 'client';

/** Each `[]` in the code is another object, but other code cannot tell them apart. */
function contentKeyOf(state: State, value: Value): string {
  const object = value.kind === 'object' ? state.get(value) : undefined;
  return object && isEmptyCollection(object) ? 'empty' : String(value.id);
}

/** The shared state that a path leaves, as one key for each location with its value. */
function signalsIn(state: State): string[] {
  const signals: string[] = [];
  for (const address of sharedAddresses(state)) {
    const { kind, fields = [], items = [] } = state.heap.get(address) ?? {};
    for (const [key, value] of [...fields, ...items.entries()]) {
      if (canSignalFailure(value) && !isRestored(value, address, kind === 'cell' ? '' : String(key))) {
        signals.push(`${address.id}.${key}=${contentKeyOf(state, value)}`);
      }
    }
  }
  return signals;
}

/**
 * Whether a path has tested a counter, or a shared flag inside the error's handler, as in
 * `if (isStopping) return; throw error;`. The analysis follows both sides of such a test, but the real
 * program may throw after every failure, so the other side does not prove that the error is swallowed.
 */
const isGuardedByCounterOrFlag = ({ facts }: State, { handler }: ErrorOrigin): boolean =>
  facts.some(
    ({ term, site }) =>
      hasFlag(term, PROGRESS) || (hasFlag(term, Flag.Shared) && handler && isWithin(site, handler)),
  );

/** Its answers are final once all entry points have run. */
export class FailureSignals implements Observer {
  /** For each entry point, the signals that all its successful paths leave. */
  readonly #signalsOfSuccess = new Map<Site, readonly string[]>();
  /** For each error, the signals of each path that returns with it. */
  readonly #afterError = new Map<ErrorRecord, (readonly string[])[]>();
  /** For each operation, the variants that some path handles behind a test of a counter or a flag. */
  readonly #handledConditionally = new Map<Site, bigint>();
  /** For each operation, the error origins whose last handler has passed them to other code. */
  readonly #passedOn = new Map<Site, ErrorOrigin[]>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  #noteReturn({ state, site }: Exit): void {
    const isSuccess = state.errors.length === 0 && state.hasCommitted;
    const signals = isSuccess || state.errors.length > 0 ? signalsIn(state) : [];
    for (const error of state.errors) this.#afterError.getOrInsert(error, []).push(signals);
    if (!isSuccess) return;

    const common = this.#signalsOfSuccess
      .get(entrySiteOf(site))
      ?.filter((signal) => signals.includes(signal));
    this.#signalsOfSuccess.set(entrySiteOf(site), common ?? signals);
  }

  /** Records what a path leaves in shared state, and whether it has handled its error. */
  readonly exit = (exit: Exit): void => {
    if (exit.kind === 'return') this.#noteReturn(exit);

    // Only a path with exactly one error counts as an example of how that error is handled.
    const [error, secondError] = exit.state.errors;
    if (!error || secondError) return;
    const isHandled =
      has(error, Status.ClosedOrReplaced) || (surfacedAtExit(this.interpreter, exit) & error.bit) !== 0;
    if (!isHandled) return;

    for (const origin of error.origins) {
      // `if (--attempts === 0) throw error` excuses all paths of these variants. `onError?.(error)` excuses
      // only those through the same handler.
      if (isGuardedByCounterOrFlag(exit.state, origin)) {
        this.#handledConditionally.set(
          origin.site,
          (this.#handledConditionally.get(origin.site) ?? 0n) | origin.mask,
        );
      } else if (has(error, Status.Surfaced) && has(error, Status.Caught)) {
        this.#passedOn.getOrInsert(origin.site, []).push(origin);
      }
    }
  };

  /** Whether a call can return with this error and leave only what a success leaves too. */
  returnsLikeSuccess(error: ErrorRecord, { site }: ErrorOrigin): boolean {
    const signalsOfSuccess = this.#signalsOfSuccess.get(entrySiteOf(site)) ?? [];
    const paths = this.#afterError.get(error) ?? [];
    return paths.some((signals) => signals.every((signal) => signalsOfSuccess.includes(signal)));
  }

  /**
   * Whether each variant of an origin is handled on some path: either behind a test of a counter or a flag,
   * or by being passed to other code from within the origin's own handler.
   */
  isHandledOnSomePath({ site, mask, handler }: ErrorOrigin): boolean {
    const handled = (this.#passedOn.get(site) ?? [])
      .filter((other) => other.handler && handler && isWithin(other.handler, handler))
      .reduce((all, other) => all | other.mask, this.#handledConditionally.get(site) ?? 0n);
    return isSubset(mask, handled);
  }
}
