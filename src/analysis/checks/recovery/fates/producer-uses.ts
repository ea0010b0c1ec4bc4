/*
 * Records what happens to a failed producer on each path: in its handler, in the next iteration and in the
 * next call. For that, the engine calls an entry point a second time from the state that a failure has left.
 * next-uses.ts compares the recorded uses, and its header has an example.
 */
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../../domain/errors.ts';
import { withBranch, type RecoveryBranch } from '../../../domain/recovery-branches.ts';
import { reachable } from '../../../domain/reachability.ts';
import type { Site } from '../../../domain/sites.ts';
import { newMark, type State } from '../../../domain/state.ts';
import { Flag, hasFlag, untyped, type Value } from '../../../domain/values.ts';
import { overlap } from '../../../domain/variants.ts';
import { isOnRequest } from '../../../engine/entry-points/invoke.ts';
import type { Exit, Interpreter } from '../../../engine/interpreter.ts';
import {
  WROTE_FAILURE_STATE,
  STOPPED,
  STOPPED_BY_FAILURE,
} from '../../../engine/entry-points/second-call.ts';
import { mayReact } from '../../../engine/calls/relevant-calls.ts';
import type { Observer, OperationEvent } from '../../../kafka/events.ts';
import { isRenewal, isRenewalByOwner } from '../../../kafka/transitions.ts';
import { isModelCode } from '../../../project/project.ts';
import { FailureState } from './failure-state.ts';
import { completesRecovery, isGivingUp, mayBeRefusal } from './producer-defects.ts';
import { producerKeyOf } from '../../queries/report-sites.ts';

/** Something that the failure wrote has decided a test, as `failures > 0` is decided after `failures++`. */
const READS_FAILURE_STATE = newMark();

/** The second call has created the failed producer anew, or has reconnected one that a reconnect renews. */
const IS_RENEWED = newMark();

export interface ProducerUse {
  /**
   * - `reuses`, `reconnects`, `closes`, `replaces`: what the path does with the failed producer.
   * - `stops`: it exits, or stops the server, timer or consumer.
   * - `ends`: a loop or a second call ends without another transaction.
   * - `completes`: after a close or a replacement, it gets a producer that works, or needs none.
   */
  readonly kind: 'reuses' | 'reconnects' | 'closes' | 'replaces' | 'stops' | 'ends' | 'completes';
  readonly site: Site;
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  /** The tests of failure state and the error handlers that the path has passed since the failure. */
  readonly branches: readonly RecoveryBranch[];
  /** Where it happens: before the failed call or iteration is over, or in the next one. */
  readonly time: 'at-once' | 'next-iteration' | 'next-call';
  readonly readsFailureState: boolean;
  readonly followsFailedAbort: boolean;
}

/** Its answers are final once all entry points have run. */
export class ProducerUses {
  readonly #failureState: FailureState;
  readonly #byOperation = new Map<Site, ProducerUse[]>();
  readonly #hasStopped = new Map<ErrorRecord, boolean>();
  /** The keys of the producers for which {@link recoversFromRefusal} holds. */
  readonly #recoveredFromRefusal = new Set<string>();
  /** While a second call runs, the errors with which the first call ended. */
  #errorsOfFirstCall: readonly ErrorRecord[] = [];

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
    this.#failureState = new FailureState(interpreter);
  }

  get errorsOfFirstCall(): readonly ErrorRecord[] {
    return this.#errorsOfFirstCall;
  }

  /** Whether the running call follows a failed one. */
  get #isSecondCall(): boolean {
    return this.interpreter.previous !== undefined;
  }

  /** The errors to which a use on this path is attributed. A new transaction ends that attribution. */
  #errorsOf({ errors }: State): readonly ErrorRecord[] {
    return this.#isSecondCall
      ? this.#errorsOfFirstCall
      : errors.filter((error) => !has(error, Status.Restarted));
  }

  #timeOf(error: ErrorRecord): ProducerUse['time'] {
    if (this.#isSecondCall) return 'next-call';
    return error.loop ? 'next-iteration' : 'at-once';
  }

  #add(state: State, error: ErrorRecord, kind: ProducerUse['kind'], site: Site): void {
    const time = this.#timeOf(error);
    const branches = state.recoveryBranches;
    const readsFailureState = (state.marks & READS_FAILURE_STATE) !== 0;
    // One second call stands for all paths that leave the same shared state, whatever became of their aborts.
    const followsFailedAbort =
      !this.#isSecondCall && state.errors.some(({ table }) => table?.operation === 'abort');
    for (const origin of error.origins) {
      this.#byOperation.getOrInsert(origin.site, []).push({
        kind,
        site,
        error,
        origin,
        branches,
        time,
        readsFailureState,
        followsFailedAbort,
      });
    }
  }

  /** Records a value that is written after a failure, and all that it holds, as failure state. */
  #noteWrite(state: State, value: Value): void {
    if (this.#isSecondCall) return; // only what the failed call has written counts
    const errors = this.#errorsOf(state);
    if (errors.length === 0) return;

    for (const part of reachable(this.interpreter.values, state, [value], 'local')) {
      this.#failureState.add(errors, part);
    }
  }

  #noteSharedWrite(state: State, value: Value): void {
    if (state.errors.length > 0) {
      state.marks |= WROTE_FAILURE_STATE; // asks the engine for a second call, which may read the value
      this.#noteWrite(state, value);
    }
  }

  /** What an operation does with the producer of an error, if that says anything about a recovery. */
  #useBy(event: OperationEvent, error: ErrorRecord): ProducerUse['kind'] | undefined {
    const { operation, producer, state } = event;
    if (producer !== error.producer) {
      return operation === 'begin' && this.#isSecondCall ? 'replaces' : undefined;
    }
    if (isRenewal(event)) return 'replaces'; // some clients are as new after a close and a reconnect
    if (operation === 'close') {
      // A `finally { await producer.disconnect(); }` around a loop comes too late for the next iteration.
      return this.#timeOf(error) === 'next-iteration' ? undefined : 'closes';
    }

    // An abort is never a reuse. A connect is one only after a failed connect.
    const isOrdinaryConnect = operation === 'init' && error.table?.operation !== 'init';
    if (operation === 'abort' || isOrdinaryConnect) return undefined;

    // A new producer is the same value as the old one if the same line has created both.
    const isNew = this.#isSecondCall ? (state.marks & IS_RENEWED) !== 0 : has(error, Status.Replaced);
    if (isNew) return 'replaces';
    // After `catch (error) { stream.destroy(error); }`, a loop over that stream has no further iteration.
    return error.loop && state.marks & STOPPED_BY_FAILURE ? 'stops' : 'reuses';
  }

  readonly #noteOperation = (event: OperationEvent): void => {
    const { state, operation, producer } = event;
    for (const error of this.#errorsOf(state)) {
      const kind = this.#useBy(event, error);
      if (kind) this.#add(state, error, kind, event.site);
    }

    // `interpreter.previous` is set only in a second call, and has the errors of the first.
    const caught = this.interpreter.previous ?? state.errors.filter((error) => has(error, Status.Caught));
    for (const error of caught) {
      if (completesRecovery(event, error)) this.#add(state, error, 'completes', event.site);
    }

    // A close changes what `producer.closed` or `producer.isConnected()` gives.
    if (operation === 'close') {
      for (const value of [producer, untyped(producer)]) this.#noteWrite(state, value);
    }
    if (this.#isSecondCall && isRenewal(event)) state.marks |= IS_RENEWED;
  };

  /** Call it at an exit or a replacement. It counts if a closed producer may have raised the only error. */
  #noteRecoveryFromRefusal({ errors: [error, secondError] }: State): void {
    if (error && !secondError && mayBeRefusal(error)) {
      this.#recoveredFromRefusal.add(producerKeyOf(error.producer));
    }
  }

  readonly #noteExit = (exit: Exit): void => {
    const { state, kind } = exit;
    const [firstError, second] = state.errors;
    if (kind === 'exit') this.#noteRecoveryFromRefusal(state);
    if (firstError && !second && isGivingUp(this.interpreter, exit, firstError)) {
      this.#add(state, firstError, 'completes', exit.site);
    }

    const isStopped = kind === 'exit' || (state.marks & STOPPED) !== 0;
    for (const error of this.#errorsOf(state)) {
      if (!this.#isSecondCall) {
        const isDueToFailure = (state.marks & STOPPED_BY_FAILURE) !== 0;
        this.#hasStopped.set(error, isDueToFailure && this.#hasStopped.get(error) !== false);
      }
      if (isStopped) this.#add(state, error, 'stops', exit.site);
      else if (error.loop || this.#isSecondCall) this.#add(state, error, 'ends', exit.site);
    }
  };

  readonly observer = {
    wrote: (state, value) => {
      this.#noteWrite(state, value);
    },
    storedShared: (state, value) => {
      this.#noteSharedWrite(state, value);
    },
    retained: (state, value, target, { at }) => {
      if (state.errors.length === 0 || isModelCode(at)) return;
      // A later test reads the collection after `failed.push(record)`, and the value after `job.id = id`.
      const kind = state.get(target)?.kind;
      this.#noteWrite(state, kind === 'list' || kind === 'map' ? target : value);
    },
    // A method such as `controller.abort()` or `breaker.open()` may change its object.
    calledUnknown: (callee, call) => {
      if (mayReact(this.interpreter, call) && !isOnRequest(callee)) {
        // A plain function has no receiver, so the function itself stands for the state that it may change.
        this.#noteSharedWrite(call.state, call.receiver.kind === 'constant' ? callee : call.receiver);
      }
    },
    // `decided` is for a test whose result is known, and `tookSide` for one that could go either way.
    decided: (state, operands) => {
      if (this.#failureState.areRead(this.#errorsOf(state), operands)) {
        state.marks |= READS_FAILURE_STATE;
      }
    },
    tookSide: (state, test, side, { loopExit }, site) => {
      // The counter of a loop is increased after a failure too, but it does not record the failure.
      if (loopExit && hasFlag(test, Flag.Counter)) return;
      const reading = this.#failureState.readingOf(this.#errorsOf(state), test, side);
      if (reading === 'reads' || reading === 'limit-reached') {
        const kind = reading === 'reads' ? 'test' : 'limit';
        state.recoveryBranches = withBranch(state.recoveryBranches, { kind, site, side });
      }
    },
    replacing: (state, site) => {
      for (const error of this.#errorsOf(state)) this.#add(state, error, 'replaces', site);
      this.#noteRecoveryFromRefusal(state);
    },
    created: ({ state, created, site }) => {
      // A new producer from the line that created the failed one has the same value, so no later operation
      // would show the replacement. Record it here.
      for (const error of state.errors) {
        if (error.producer === created) this.#add(state, error, 'completes', site);
      }
      if (this.#isSecondCall && this.#errorsOfFirstCall.some(({ producer }) => producer === created)) {
        state.marks |= IS_RENEWED;
      }
    },
    called: (call) => {
      const { name, producer, invocation } = call;
      if (!this.#isSecondCall || name !== 'connect') return;
      for (const error of this.#errorsOfFirstCall) {
        if (error.producer !== producer) continue;
        // NestJS's `ClientKafka` makes a new producer in the `connect()` that follows its `close()`.
        if (isRenewalByOwner(call)) invocation.state.marks |= IS_RENEWED;
        else this.#add(invocation.state, error, 'reconnects', invocation.site);
      }
    },
    operation: this.#noteOperation,
    nextCall: this.#noteOperation,
    callingAgain: (errors) => {
      this.#errorsOfFirstCall = errors;
    },
    exit: this.#noteExit,
  } satisfies Observer;

  /** The uses on all paths from an error origin's operation that share a variant with it. */
  after({ site, mask }: ErrorOrigin): ProducerUse[] {
    return (this.#byOperation.get(site) ?? []).filter((use) => overlap(use.origin.mask, mask));
  }

  /** The same, but what follows a failed abort does not count for an error whose abort has succeeded. */
  afterSameAbort(error: ErrorRecord, origin: ErrorOrigin): ProducerUse[] {
    const isAborted = has(error, Status.NotFenced | Status.NotCommitted | Status.Usable);
    return this.after(origin).filter(({ followsFailedAbort }) => !(isAborted && followsFailedAbort));
  }

  /** Whether every path of an error has stopped the server, timer or consumer that makes the next call. */
  hasStopped(error: ErrorRecord): boolean {
    return this.#hasStopped.get(error) === true;
  }

  /** Whether the program exits, or replaces a closed producer, when that refuses its next transaction. */
  recoversFromRefusal(producer: Value): boolean {
    return this.#recoveredFromRefusal.has(producerKeyOf(producer));
  }
}
