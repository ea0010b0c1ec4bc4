/*
 * Says what becomes of the producer after an error. One path cannot show that: a listener, the next call or
 * another path through an undecided test may recover. The checks, the notes, `explain` and the fixes ask
 * here, so that they cannot disagree. The other files of this folder each observe one kind of evidence, and
 * `fateAcrossPaths` combines them. "The fate of a producer" in architecture.md has a worked example.
 */
import { DoubtReason } from '../../../domain/doubts.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin, type Reaction } from '../../../domain/errors.ts';
import { looksLikeProducerRecovery, looksLikeRestart } from '../../../name-guesses/recovery.ts';
import type { Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { fieldNameOf, isNullish, ownersOf, type Value } from '../../../domain/values.ts';
import { isSubset, without } from '../../../domain/variants.ts';
import { behaviourOf } from '../../../engine/entry-points/entry-kinds.ts';
import type { Entry, Exit, Interpreter } from '../../../engine/interpreter.ts';
import { refillsOf } from '../../../engine/collections/queues.ts';
import { ignoredExitCodesOf } from '../../../engine/errors/exit-code.ts';
import { reactionsTo } from '../../../engine/errors/reactions.ts';
import {
  errorsWithoutSecondCall,
  STOPPED,
  stoppingCallsOf,
} from '../../../engine/entry-points/second-call.ts';
import type { IrFunction } from '../../../ir/instructions.ts';
import type { Observer, OperationEvent } from '../../../kafka/events.ts';
import { isOnProducer } from '../../../kafka/errors/error-relations.ts';
import { silenceReasonAt, type SilenceReason } from '../../silence-reason.ts';
import { callerInBaseClass } from './base-class-callers.ts';
import { CloseWatchers } from './close-watchers.ts';
import { Endings, fateAtExit } from './endings.ts';
import { FailureSignals } from './failure-signals.ts';
import { isKeptAfterCall, isKeptInCall, type Fate, type ExplainedFate } from './fate.ts';
import { Lifetimes } from './lifetimes.ts';
import { isRecoveryInTime, recoversBeforeReuse, variantsWhere } from './next-uses.ts';
import {
  eventsAfter,
  silenceReasonFor,
  holderCallsAfter,
  isWriteTested,
  possibleExitAfter,
  recoveryOf,
} from './path-effects.ts';
import type { Defect } from './producer-defects.ts';
import { ProducerUses, type ProducerUse } from './producer-uses.ts';
import { ReadinessFlags } from './readiness-flags.ts';
import { Reconnects } from './reconnects.ts';
import { RefusedAborts } from './refused-aborts.ts';
import { recoveringTaskCallerIn } from './task-callers.ts';
import { UnseenEffects } from './unseen-effects.ts';

/** The generator in `for await (const producer of producers())`. It is not executed, and may recover. */
function generatorOf(producer: Value): IrFunction | undefined {
  for (const owner of ownersOf(producer)) {
    if (owner.kind === 'closure' && owner.fn.isGenerator) return owner.fn;
  }
  return undefined;
}

const isImmediateStop = ({ time, kind }: ProducerUse): boolean => time === 'at-once' && kind === 'stops';

const isEnd = ({ kind }: ProducerUse): boolean => kind === 'ends' || kind === 'stops';

/** Whether a write stores an error, or any constant that may be a flag, such as `phase = 'stopping'`. */
const storesState = (effect: Reaction): boolean =>
  storesFlagOrError(effect) ||
  (effect.kind === 'store' && effect.value?.kind === 'constant' && !isNullish(effect.value));

/** Whether a write stores a boolean, or a value that is derived from an error. */
function storesFlagOrError({ kind, value }: Reaction): boolean {
  if (kind !== 'store' || !value) return false;
  return value.kind === 'constant' ? typeof value.value === 'boolean' : value.taint !== 0;
}

/** Its answers about all paths are final once all entry points have run. */
export class Fates {
  readonly #uses: ProducerUses;
  readonly #watchers: CloseWatchers;
  readonly #signals: FailureSignals;
  readonly #reconnects: Reconnects;
  /** The errors that a queue's worker has passed to the code that added its task. */
  readonly #taskErrors = new Set<ErrorRecord>();
  /** The entry point out of which each error is thrown. */
  readonly #thrownFrom = new Map<ErrorRecord, Entry>();
  readonly #readiness: ReadinessFlags;

  readonly lifetimes: Lifetimes;
  readonly refusals: RefusedAborts;
  readonly unseenEffects: UnseenEffects;
  readonly fateAtExit = fateAtExit;
  readonly deferEnding: Endings['defer'];
  /** These get the events of an entry point's first call only. */
  readonly observers: readonly Observer[];
  /** This one gets the events of the second call too. */
  readonly observerOfBothCalls: Observer;

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
    this.refusals = new RefusedAborts(interpreter, (error, origin) => this.isRecoverySeen(error, origin));
    this.#uses = new ProducerUses(interpreter);
    this.#signals = new FailureSignals(interpreter);
    this.#reconnects = new Reconnects(interpreter);
    this.#watchers = new CloseWatchers(interpreter);
    this.#readiness = new ReadinessFlags(interpreter);
    this.lifetimes = new Lifetimes(interpreter);
    this.unseenEffects = new UnseenEffects(interpreter);
    this.deferEnding = new Endings(interpreter, this.lifetimes, this.#uses, (error, origin) =>
      this.fateAcrossPaths(error, origin),
    ).defer;
    this.observers = [
      this.refusals,
      this.#watchers.observer,
      this.#signals,
      this.#reconnects,
      this.#readiness,
      this.lifetimes,
      this.unseenEffects.observer,
      { exit: this.#noteExit, finish: this.#noteUnconfirmedRecoveries },
    ];
    this.observerOfBothCalls = this.#uses.observer;
  }

  readonly #noteExit = ({ entry, state, kind }: Exit): void => {
    for (const error of state.errors) {
      if (kind === 'throw') this.#thrownFrom.set(error, entry);
      if (behaviourOf(entry).passesErrorsOn) this.#taskErrors.add(error);
    }
  };

  /**
   * An error whose second call was left out is judged by those of its operation's other errors. If they
   * recover, nothing is reported, although this one may keep the producer.
   */
  readonly #noteUnconfirmedRecoveries = (): void => {
    for (const [error, at] of errorsWithoutSecondCall(this.interpreter)) {
      // A failed `connect()` or `initTransactions()` has no transaction to recover from.
      if (has(error, Status.ClosedOrReplaced) || error.table?.operation === 'init') continue;
      if (error.origins.some((origin) => this.#recovers(error, origin) !== 'no')) {
        this.interpreter.ledger.noteOmission('second-calls', at);
      }
    }
  };

  /** Whether the program recovers before it uses the producer again. next-uses.ts explains the answers. */
  #recovers(error: ErrorRecord, origin: ErrorOrigin): 'yes' | 'may' | 'no' {
    const hasStored = reactionsTo(this.interpreter, origin).some(({ kind }) => kind === 'store');
    // What follows a refused abort does not help a path on which the abort succeeds, or the reverse.
    const uses = this.#uses
      .afterSameAbort(error, origin)
      .filter((use) => has(use.error, Status.Usable) === has(error, Status.Usable));
    return recoversBeforeReuse(uses, error, origin, hasStored);
  }

  #nextCallDoes(kind: ProducerUse['kind'], error: ErrorRecord, origin: ErrorOrigin): boolean {
    return this.#uses
      .after(origin)
      .some((use) => use.error === error && use.time === 'next-call' && use.kind === kind);
  }

  /** The recovery that a later call, a later iteration or the other side of a test makes. */
  #laterRecovery(origin: ErrorOrigin): SilenceReason | undefined {
    const uses = this.#uses.after(origin);
    const siteOf = (wanted: ProducerUse['kind']): Site | undefined =>
      uses.find(({ kind }) => kind === wanted)?.site;

    const replacement = siteOf('replaces');
    if (replacement) return silenceReasonAt(replacement, 'replaces');
    const stop = siteOf('stops');
    if (stop) return silenceReasonAt(stoppingCallsOf(this.interpreter).get(origin.site) ?? stop, 'stops');
    const close = siteOf('closes');
    if (close) return silenceReasonAt(close, 'closes');

    // What remains is a next call that does nothing because of the failure.
    const [reaction] = reactionsTo(this.interpreter, origin);
    return silenceReasonAt(reaction?.site ?? origin.handler ?? origin.site, 'refuses-next');
  }

  /**
   * The recovery that a path skips because another call is already making it: the path has tested a shared
   * flag, as in `if (isReconnecting) return`, and other paths recover from the same variants.
   */
  #recoveryInProgress(error: ErrorRecord, origin: ErrorOrigin): SilenceReason | undefined {
    const isBehindFlag = ((origin.doubt?.reasons ?? 0) & DoubtReason.SharedFlag) !== 0;
    if (!isBehindFlag) return undefined;
    const recovered = variantsWhere(this.#uses.afterSameAbort(error, origin), isRecoveryInTime);
    return isSubset(origin.mask, recovered) ? this.#laterRecovery(origin) : undefined;
  }

  /**
   * Code that the error's path does not execute, and that may recover. Each line asks about one kind, whose
   * file or function shows an example.
   *
   * @param event - An event that the failure emits, and whose listener is assumed to recover.
   */
  #recoveryElsewhere(
    error: ErrorRecord,
    origin: ErrorOrigin,
    event: Reaction | undefined,
  ): SilenceReason | undefined {
    const { interpreter } = this;
    const { producer } = error;
    const entry = this.#thrownFrom.get(error);
    const isTaskError = this.#taskErrors.has(error);
    const isClosed = has(error, Status.ClosedOrReplaced);
    return (
      silenceReasonFor(interpreter, origin, event) ??
      silenceReasonAt(entry && callerInBaseClass(interpreter, entry)?.at, 'base-class') ??
      silenceReasonAt(generatorOf(producer)?.at, 'generator') ??
      silenceReasonAt(this.#readiness.leftUnsetBy(origin), 'readiness-flag') ??
      this.#recoveryInProgress(error, origin) ??
      silenceReasonAt(isTaskError && recoveringTaskCallerIn(interpreter.project.linted)?.at, 'task-caller') ??
      (isClosed ? this.connectionListenerOf(producer) : undefined)
    );
  }

  /**
   * Whether the producer is closed, and neither replaced nor connected again. Only then may the program be
   * waiting for a supervisor to notice the close.
   */
  #staysClosed(error: ErrorRecord, origin: ErrorOrigin): boolean {
    return (
      has(error, Status.ClosedOrReplaced) &&
      !has(error, Status.Replaced | Status.Reconnected) &&
      !this.#nextCallDoes('reconnects', error, origin)
    );
  }

  /** A listener that may replace a producer when it disconnects. */
  connectionListenerOf(producer: Value): SilenceReason | undefined {
    return silenceReasonAt(this.#watchers.listenerOf(producer), 'connection-listener');
  }

  /** Whether the running second call follows one in which nothing has failed. */
  isAfterSuccess(): boolean {
    return this.#uses.errorsOfFirstCall.length === 0;
  }

  /** The fate as far as one path shows it when it begins another transaction. */
  fateAtBegin({ state, producer }: OperationEvent, error: ErrorRecord): Fate | undefined {
    return recoveryOf(state, error) ?? (isOnProducer(error, producer) ? 'kept' : undefined);
  }

  /** The fate of a producer that one path seems to keep, in the light of all the other paths. */
  fateAcrossPaths(error: ErrorRecord, origin: ErrorOrigin): ExplainedFate {
    const explained = this.#fateWith(eventsAfter(this.interpreter, origin), error, origin);
    if (!has(error, Status.Usable) || !isKeptInCall(explained.fate)) return explained;

    const isAnswered = this.refusals.after(origin).every((refusal) => this.refusals.isAnswered(refusal));
    const silenceReason = silenceReasonAt(error.abort ?? origin.site, 'successful-abort');
    return { fate: isAnswered ? 'checked' : 'usable', silenceReason };
  }

  /** @param events - The events whose listeners are assumed to recover. */
  #fateWith(events: readonly Reaction[], error: ErrorRecord, origin: ErrorOrigin): ExplainedFate {
    const { interpreter } = this;
    const recovers = this.#recovers(error, origin);
    // After `await producer.close(); producer = create();`, `yes` only means that the next call has another
    // producer. That one may not work, for example because it lacks its `initTransactions()`.
    const isSureToRecover = recovers === 'yes' && !has(error, Status.ClosedOrReplaced);
    if (isSureToRecover || recovers === 'may') {
      const silenceReason = this.#laterRecovery(origin);
      return { fate: silenceReason?.reason === 'replaces' ? 'replaced' : 'exits', silenceReason };
    }

    const stop =
      this.#uses.hasStopped(error) && (stoppingCallsOf(interpreter).get(origin.site) ?? origin.site);
    const watcher = this.#staysClosed(error, origin) && this.#watchers.watcherOf(error.producer, origin);
    // The first fate that has a reason is the answer. fate.ts says what each one means.
    const verdicts: ExplainedFate[] = [
      { fate: 'unknown', silenceReason: this.#recoveryElsewhere(error, origin, events[0]) },
      { fate: 'closed', silenceReason: silenceReasonAt(watcher, 'close-noticed') },
      { fate: 'stopped', silenceReason: silenceReasonAt(stop, 'stops') },
      { fate: 'kept-unless-exit', silenceReason: this.possibleExitAfter(origin) },
    ];
    return verdicts.find(({ silenceReason }) => silenceReason) ?? { fate: 'kept' };
  }

  /**
   * Why a producer does not count as kept; undefined if it does.
   *
   * @param isKept - The other fates that count as kept, such as `isKeptAfterCall`.
   */
  silenceReasonOf(
    error: ErrorRecord,
    origin: ErrorOrigin,
    isKept?: (fate: Fate) => boolean,
  ): SilenceReason | undefined {
    const { fate, silenceReason } = this.fateAcrossPaths(error, origin);
    return isKept?.(fate) ? undefined : silenceReason;
  }

  /** Whether a failure sets a flag such as `isHealthy = false` or `phase = 'broken'`, or stores its error. */
  setsFlag(origin: ErrorOrigin): boolean {
    return this.effectsOf(origin).some(storesState);
  }

  /** Whether a failure sets a flag such as `hasFailed`, or stores its error, and some code tests that. */
  #setsTestedFlag(origin: ErrorOrigin): boolean {
    return this.effectsOf(origin).some(
      (effect) => storesFlagOrError(effect) && isWriteTested(this.interpreter, effect.site),
    );
  }

  /** Whether all that a failure leads to is a log, a metric, a response or an abort, and no path exits. */
  onlyLogsAndResponds(origin: ErrorOrigin): boolean {
    return this.unseenEffects.onlyLogsAndResponds(origin) && !this.#uses.after(origin).some(isImmediateStop);
  }

  /** Whether the next call gets a new producer, or ends early, as with `if (hasFailed) return`. */
  #isRecoveredByNextCall(error: ErrorRecord, origin: ErrorOrigin): boolean {
    const replaces = this.#nextCallDoes('replaces', error, origin);
    // Some path of the next call reuses the producer. A replacement on another path then counts only if the
    // failure emits an event: its listener is not executed, and may set the flag that selects that path.
    if (this.isCached(error, origin)) return replaces && this.emitsEvent(origin);
    return replaces || (this.#nextCallDoes('ends', error, origin) && this.#setsTestedFlag(origin));
  }

  /**
   * Whether the program is seen to recover a producer that one path keeps. Unlike `silenceReasonOf`, this
   * accepts no event, flag or unknown call that only may lead to a recovery.
   */
  isRecoverySeen(error: ErrorRecord, origin: ErrorOrigin): boolean {
    const noRecoveringEvents: Reaction[] = [];
    return (
      !isKeptAfterCall(this.#fateWith(noRecoveringEvents, error, origin).fate) ||
      this.#isRecoveredByNextCall(error, origin) ||
      this.holderCallAfter(error, origin, looksLikeRestart) !== undefined || // `kafka.reset()`
      this.unseenEffects.isDeclaredRecovery(origin) // `restartApplication()`
    );
  }

  /** Whether a path has stopped a server, a timer or a consumer, so that there may be no further call. */
  isStopping({ marks }: State): boolean {
    return (marks & STOPPED) !== 0;
  }

  /** Whether the next call replaces the producer because of the failure: `if (isBroken) await renew()`. */
  isReplacedLater(error: ErrorRecord, origin: ErrorOrigin): boolean {
    const isGivenUp =
      this.#nextCallDoes('replaces', error, origin) || this.#nextCallDoes('closes', error, origin);
    return isGivenUp && this.#recovers(error, origin) !== 'no';
  }

  /** Whether a failure emits an event that has listeners, or settles a promise that other code awaits. */
  emitsEvent(origin: ErrorOrigin): boolean {
    return eventsAfter(this.interpreter, origin).length > 0;
  }

  /** Whether every path of the next call ends without a transaction. Undefined if no such call was made. */
  isNextCallBlocked(error: ErrorRecord, origin: ErrorOrigin): boolean | undefined {
    const uses = this.#uses.after(origin).filter((use) => use.error === error && use.time === 'next-call');
    return uses.length > 0 ? uses.every(({ kind }) => kind === 'ends') : undefined;
  }

  /** What shows that a failure may be meant to end all work: a stop, a flag, an event or unknown code. */
  deliberateStopAfter(error: ErrorRecord, origin: ErrorOrigin): SilenceReason | undefined {
    const stop = this.#uses
      .afterSameAbort(error, origin)
      .find(({ kind, time }) => kind === 'stops' && time !== 'next-iteration');
    return (
      silenceReasonAt(stop?.site, 'stops') ??
      silenceReasonAt(this.effectsOf(origin).find(storesFlagOrError)?.site, 'shared-write') ??
      this.possibleExitAfter(origin)
    );
  }

  /** The flag that a failure sets, if every path of the next call ends: `if (isStopping) return;` */
  refusalOfNextCall(error: ErrorRecord, origin: ErrorOrigin): SilenceReason | undefined {
    const uses = this.#uses.after(origin).filter((use) => use.error === error && use.time === 'next-call');
    const flag = uses.length > 0 && uses.every(isEnd) && this.effectsOf(origin).find(storesState);
    return silenceReasonAt(flag && flag.site, 'refuses-next');
  }

  /** Where the next call may end because of what a failure has written: `if (failed.has(topic)) return;` */
  possibleRefusalOfNextCall(origin: ErrorOrigin): SilenceReason | undefined {
    const uses = this.#uses.after(origin).filter(({ time }) => time === 'next-call');
    const mayRefuse = (use: ProducerUse): boolean =>
      isEnd(use) && (use.readsFailureState || use.branches.length > 0);
    // No second call follows some failures, and `if (!isRunning()) return;` is not executed if it is
    // imported.
    const mayBeUnseen = ({ site }: Reaction): boolean =>
      uses.length === 0 || (site.at.file !== this.interpreter.project.linted.file && uses.some(isEnd));
    const isRefusal = (effect: Reaction): boolean =>
      (effect.kind === 'store' && uses.some(mayRefuse)) ||
      (storesState(effect) && mayBeUnseen(effect) && isWriteTested(this.interpreter, effect.site));
    return silenceReasonAt(this.effectsOf(origin).find(isRefusal)?.site, 'refuses-next');
  }

  /** Whether another call of the entry point would get the same producer. */
  isCached(error: ErrorRecord, origin: ErrorOrigin): boolean {
    return this.#nextCallDoes('reuses', error, origin);
  }

  /**
   * The variants of an origin for which an incomplete recovery, such as a close without a new producer, is
   * not completed on any path.
   */
  variantsLeftWith(defect: Defect, failure: ErrorRecord, origin: ErrorOrigin): bigint {
    const { producer } = failure;
    // A closed producer refuses the next transaction. That is harmless if the handler then replaces it:
    //   if (error.name !== 'KafkaJSProtocolError') cached = undefined; await producer.disconnect();
    const isOnlyClosed = defect === 'closed' || defect === 'reconnected';
    if (isOnlyClosed && this.#uses.recoversFromRefusal(producer)) return 0n;
    const completes = ({ kind, error }: ProducerUse): boolean =>
      kind === 'completes' && error.producer === producer;
    return without(origin.mask, variantsWhere(this.#uses.afterSameAbort(failure, origin), completes));
  }

  /** The error as it will be in the next call, if every call starts with a `connect()`: see reconnects.ts. */
  afterNextConnect(error: ErrorRecord): ErrorRecord {
    return this.#reconnects.afterNextConnect(error);
  }

  /** The unknown calls, the results and the writes to shared state that only a failure leads to. */
  effectsOf(origin: ErrorOrigin): readonly Reaction[] {
    return reactionsTo(this.interpreter, origin);
  }

  /**
   * One of the effects from {@link effectsOf} that may tell other code about a failure.
   *
   * @param error - If it is given, two kinds of write do not count: one that puts records back, as
   *   `jobs = batch.concat(jobs)` does, and one that a success makes too, such as `isBusy = false`.
   * @param ignoresResult - Whether a returned status does not count either.
   */
  failureSignalOf(
    origin: ErrorOrigin,
    error?: ErrorRecord,
    ignoresResult = false,
  ): SilenceReason | undefined {
    const isSignal = ({ kind, site }: Reaction): boolean => {
      if (kind === 'result') return !ignoresResult;
      // `process.exitCode = 1` ends nothing, unless the handler stops the calls too: `clearInterval(timer)`.
      const isIgnored = ignoredExitCodesOf(this.interpreter).has(site);
      if (isIgnored && !stoppingCallsOf(this.interpreter).has(origin.site)) return false;
      if (kind !== 'store' || !error) return true;
      return !refillsOf(this.interpreter).has(site) && !this.#signals.returnsLikeSuccess(error, origin);
    };
    return silenceReasonFor(this.interpreter, origin, this.effectsOf(origin).find(isSignal));
  }

  /** Whether a call can return with this error, and leave no shared state that a success does not. */
  returnsLikeSuccess(error: ErrorRecord, origin: ErrorOrigin): boolean {
    return this.#signals.returnsLikeSuccess(error, origin);
  }

  /**
   * A call on the producer or on the object that holds it, whose name says that it may have ended the
   * transaction or replaced the producer.
   *
   * @param isNamed - Accepts the name of the method.
   */
  holderCallAfter(
    error: ErrorRecord,
    origin: ErrorOrigin,
    isNamed: (name: string) => boolean = looksLikeProducerRecovery,
  ): SilenceReason | undefined {
    const call = holderCallsAfter(this.interpreter, error, origin).find(
      ({ callee }) => callee && isNamed(fieldNameOf(callee) ?? ''),
    );
    return silenceReasonAt(call?.site, 'unknown-code');
  }

  /** Unknown code that is called because of a failure, and may end the process. */
  possibleExitAfter(origin: ErrorOrigin): SilenceReason | undefined {
    return silenceReasonAt(possibleExitAfter(this.interpreter, origin), 'may-exit');
  }

  /**
   * Whether another path passes the error on. This one may only lack the callback in `onError?.(error)`, or
   * keep an earlier error in `first ??= error`.
   */
  isHandledOnSomePath(origin: ErrorOrigin): boolean {
    return this.#signals.isHandledOnSomePath(origin);
  }
}
