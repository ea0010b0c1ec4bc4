/*
 * Gives the fate of the producer when a failed path leaves its entry point. The warnings and the fixes get
 * that fate through fates.ts. `explain` also gets the reason why a kept producer is not reported as reused:
 *
 *   export const publish = (record) => transact(producer, record); // nobody is known to call it again
 */
import type { ErrorOrigin, ErrorRecord } from '../../../domain/errors.ts';
import { contentsOf, type HeapObject } from '../../../domain/heap.ts';
import type { State } from '../../../domain/state.ts';
import type { Value } from '../../../domain/values.ts';
import { behaviourOf } from '../../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../../engine/entry-points/invoke.ts';
import { STOPPED, stoppingCallsOf } from '../../../engine/entry-points/second-call.ts';
import { failureListenersOf } from '../../../engine/entry-points/workers.ts';
import type { Exit, Interpreter } from '../../../engine/interpreter.ts';
import { silenceReasonAt, type SilenceReason } from '../../silence-reason.ts';
import { isKeptAfterCall, isGivenUp, type Ending, type ExplainedFate, type Fate } from './fate.ts';
import type { Lifetimes } from './lifetimes.ts';
import { recoveryOf } from './path-effects.ts';
import type { ProducerUse, ProducerUses } from './producer-uses.ts';

type Explanation = (origin: ErrorOrigin) => SilenceReason | undefined;

const isNextBegin = ({ time, kind }: ProducerUse): boolean => time === 'next-call' && kind === 'reuses';

/** Whether a path has taken a producer from a shared list, as `idle.pop()` does, and nothing holds it now. */
function wasTakenFromPool(state: State, producer: Value): boolean {
  const holds = (object: HeapObject | undefined): boolean => contentsOf(object).includes(producer);
  // `shared` has the objects as they were before this call, and `get` and `heap` as the path has left them.
  const holders = [...state.shared].filter(([, object]) => holds(object));
  return (
    holders.length > 0 &&
    holders.every(([address, { kind }]) => kind === 'list' && !holds(state.get(address))) &&
    ![...state.heap.values()].some(holds)
  );
}

/** The fate as far as one path shows it when it leaves its entry point. */
export function fateAtExit({ state, kind, entry, site }: Exit, error: ErrorRecord): Fate {
  // An error that is thrown out of the top level ends the process too.
  if (kind === 'exit' || (kind === 'throw' && entry.kind === 'module')) return 'exits';

  const recovery = recoveryOf(state, error);
  if (recovery) return recovery;
  if (kind !== 'throw') return 'kept';

  // `publish(producer, record)` throws to the caller that owns the producer, and so gives the producer back.
  if (isArgument(error.producer, site)) return 'returned';
  return wasTakenFromPool(state, error.producer) ? 'discarded' : 'kept';
}

export class Endings {
  private readonly interpreter: Interpreter;
  private readonly lifetimes: Lifetimes;
  private readonly uses: ProducerUses;
  private readonly fateAcrossPaths: (error: ErrorRecord, origin: ErrorOrigin) => ExplainedFate;

  constructor(
    interpreter: Interpreter,
    lifetimes: Lifetimes,
    uses: ProducerUses,
    fateAcrossPaths: (error: ErrorRecord, origin: ErrorOrigin) => ExplainedFate,
  ) {
    this.interpreter = interpreter;
    this.lifetimes = lifetimes;
    this.uses = uses;
    this.fateAcrossPaths = fateAcrossPaths;
  }

  /** Call this at the exit, and call the function that it returns once all entry points have run. */
  readonly defer = (exit: Exit, error: ErrorRecord): (() => Ending) => {
    const { interpreter, lifetimes } = this;
    const { entry } = exit;
    const fate = fateAtExit(exit, error);
    const isLocal = !isGivenUp(fate) && lifetimes.isLocal(exit, error.producer);
    const whyNoReuseIsKnown = this.#explainMissingReuse(exit, error);
    const hasStoppedCaller = (exit.state.marks & STOPPED) !== 0;
    const silenceReasonOf: Explanation = (origin) =>
      // This path has stopped what would make the next call, as `server.close()` does.
      silenceReasonAt(hasStoppedCaller && stoppingCallsOf(interpreter).get(origin.site), 'stops') ??
      // Other code may recover, as the next call does with `if (isBroken) await renew()`.
      this.fateAcrossPaths(error, origin).silenceReason ??
      // An exported function has unknown callers, who may never call it again. The top level has no callers.
      (entry.kind === 'module' ? undefined : whyNoReuseIsKnown(origin));

    return () => {
      // Nobody else has the producer of a `const producer = create()` in this call. If the call closes it,
      // the next one makes a new one, which amounts to a replacement.
      if (isLocal && !lifetimes.isShared(error.producer)) {
        return { fate: fate === 'closed' ? 'replaced' : 'discarded' };
      }
      if (fate === 'returned') return { fate, silenceReasonOf: whyNoReuseIsKnown };
      // A route runs again and gets the closed producer, so `explain` must say why that is not reported.
      if (fate === 'closed' && behaviourOf(entry).repeats) return { fate, silenceReasonOf };
      if (fate !== 'kept') return { fate };

      const mayRecoverLater = error.origins.every(
        (origin) => !isKeptAfterCall(this.fateAcrossPaths(error, origin).fate),
      );
      return { fate, mayRecoverLater, silenceReasonOf };
    };
  };

  /** For `explain`: why no reuse of the producer was seen. Undefined if one was, or no call can follow. */
  #explainMissingReuse(exit: Exit, error: ErrorRecord): Explanation {
    const { interpreter } = this;
    const { entry } = exit;
    const mayRunAgain = this.lifetimes.mayRunAgain(exit, error);
    // A job queue's `worker.on('failed', () => process.exit(1))` may keep its worker from running again.
    const listener = silenceReasonAt(
      failureListenersOf(interpreter).get(interpreter.coverage.current),
      'failure-listener',
    );

    return (origin) => {
      if (!behaviourOf(entry).repeats) return listener ?? silenceReasonAt(origin.begin, 'unknown-callers');
      if (!mayRunAgain) return undefined; // there is no later call, so nothing needs explaining
      if (this.uses.after(origin).some(isNextBegin)) return undefined; // the reuse is known
      // A route with `const producer = await unknownCode()` runs again, but may then get another producer.
      return silenceReasonAt(origin.begin ?? origin.site, 'lost-producer');
    };
  }
}
