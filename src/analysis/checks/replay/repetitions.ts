/*
 * Decides whether a send repeats the work of a commit. Either it has the same symbolic records, or a function
 * that was on the commit's stack has been called again:
 *
 *   await publish(order).catch(() => publish(order));
 *
 * That call must have unchanged inputs, make its records from them, and be due to the failure. It then does
 * not matter how the publisher encodes, groups, validates or locks.
 */
import { nestingOf, DoubtReason, type Doubt } from '../../domain/doubts.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin, type OperationCall } from '../../domain/errors.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { Heap } from '../../domain/state.ts';
import { nameIn, partsOf, constantTextOf, type Value } from '../../domain/values.ts';
import { stackOf, type Frame, type Interpreter } from '../../engine/interpreter.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Observer, OperationEvent } from '../../kafka/events.ts';
import { isPeriodicSend, isPeriodicCall } from '../../kafka/records/periodic-sends.ts';
import { compareTransactions } from '../../kafka/records/record-comparison.ts';
import { isInvalidated } from '../../kafka/records/record-changes.ts';
import { stringsSentBy } from '../../kafka/records/records.ts';
import { hasSameTopics } from '../../kafka/records/topics.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { isModelCode } from '../../project/project.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';
import { hasChanged, hasNewSharedValue, UnknownChanges, wholeObjectsIn } from './changed-objects.ts';
import { Checkpoints } from './checkpoints.ts';
import { DuplicateGuards, repeatedSendOf } from './duplicate-guards.ts';
import { isElement, isFetchedAgain, isMadeFrom, sourcesOf, valuesReadSince } from './record-sources.ts';
import { unchangedInputsOf } from './same-inputs.ts';

/** A send that repeats the work of a commit. */
export interface Repetition {
  /** The error as it was when the work was started again. */
  readonly error: ErrorRecord;
  /** Why the repetition may be right. Final once all entry points have run. */
  readonly silenceReason: () => SilenceReason | undefined;
}

interface Commit {
  readonly frame: Frame | undefined;
  readonly heap: Heap;
  readonly begin: Site | undefined;
}

/** A call whose commit has failed, and a later call of the same function. */
interface CallPair {
  readonly first: Frame;
  readonly second: Frame;
  /** The error as it was at the start of the second call. */
  readonly atCall: ErrorRecord;
}

/** The doubts that a publisher's connection flag and its lock cause in any call. */
const PUBLISHER_DOUBTS = DoubtReason.SharedFlag | DoubtReason.Unsettled;

/** An error as it was at the start of a call, if a handler had caught it by then. */
function caughtErrorAt({ errors }: Frame, error: ErrorRecord): ErrorRecord | undefined {
  const atCall = errors.find(({ bit }) => bit === error.bit);
  return atCall && has(atCall, Status.Caught) ? atCall : undefined;
}

/** Whether the second call has the unchanged inputs of the first, and a send's records are made from them. */
function sendsSameInputs(
  event: OperationEvent,
  error: ErrorRecord,
  commit: Commit,
  { first, second, atCall }: CallPair,
): boolean {
  const { interpreter, state } = event;
  const inputs = unchangedInputsOf(interpreter, first, second, atCall);
  if (!inputs || !isMadeFrom(event, error, second, inputs)) return false;
  return !hasChanged(state, commit.heap, wholeObjectsIn(interpreter, inputs.data));
}

/**
 * Whether two calls differ in a string argument, as `move(job, 'done')` and `move(job, 'failed')` do. They
 * are then different work, even if the functions that they call get equal arguments.
 */
const hasOtherLiteralArguments = (first: Frame, second: Frame): boolean =>
  first.parameters.some(
    (value, index) => constantTextOf(value) !== undefined && value !== second.parameters[index],
  );

/** Whether each set has a string that the other lacks. An added header alone changes nothing. */
const hasReplacedString = (before: readonly string[], now: readonly string[]): boolean =>
  before.some((text) => !now.includes(text)) && now.some((text) => !before.includes(text));

/** Whether the place of each of an origin's doubts is known. A deeply nested doubt keeps only its reason. */
function hasPlacesOfAllDoubts({ doubt }: ErrorOrigin): boolean {
  let unplaced = (doubt?.reasons ?? 0) & ~PUBLISHER_DOUBTS;
  for (const { reason } of nestingOf(doubt)) unplaced &= ~reason;
  return unplaced === 0;
}

export class Repetitions {
  /** A failed commit is known by its call, and a successful one by its site. */
  readonly #commits = new WeakMap<OperationCall | Site, Commit>();
  /** For each begin, the constant strings in its records. */
  readonly #strings = new Map<Site | undefined, Set<string>>();
  /** The undecided tests of the paths without a failure. */
  readonly #onSuccessPath = new Set<Location>();
  /** For each call, the elements of its `for await` loops. A second call gets other ones. */
  readonly #streamed = new Map<Site | undefined, Set<Value>>();
  readonly #changes: UnknownChanges;
  readonly #guards: DuplicateGuards;
  readonly #checkpoints: Checkpoints;
  readonly observer: Observer;

  constructor(interpreter: Interpreter) {
    this.#changes = new UnknownChanges(interpreter);
    this.#checkpoints = new Checkpoints(interpreter);
    this.#guards = new DuplicateGuards(interpreter, ({ at }) => this.#onSuccessPath.has(at));
    this.observer = {
      tookSide: this.#guards.tookSide,
      branched: (state, test, _code, site) => {
        if (state.isOnSuccessPath && test.kind !== 'constant') this.#onSuccessPath.add(site.at);
        if (test.kind === 'term') this.#checkpoints.noteTest(state, test, site);
      },
      called: (call) => {
        this.#checkpoints.noteClientCall(call);
      },
      calledUnknown: (callee, call, isWrapper) => {
        this.#changes.calledUnknown(callee, call, isWrapper);
        this.#checkpoints.noteUnknownCall(callee, call);
      },
      awaited: (_state, value, { site }) => {
        if (nameIn(value, 'element') !== undefined && !isModelCode(site.at)) {
          this.#streamed.getOrInsert(site.caller, new Set()).add(value);
        }
      },
    };
  }

  noteOperation(event: OperationEvent): void {
    const { operation, call, site, invocation, state, payload } = event;
    this.#checkpoints.noteOperation(event);
    for (const text of payload ? stringsSentBy(event) : []) {
      this.#strings.getOrInsert(call.begin, new Set()).add(text);
    }
    if (operation !== 'commit') return;
    const commit = { frame: invocation.frame, heap: state.snapshot(), begin: call.begin };
    this.#commits.set(call, commit).set(site, commit);
  }

  /** How a send repeats the work of the commit that has failed with, or succeeded before, an error origin. */
  find(event: OperationEvent, error: ErrorRecord, origin: ErrorOrigin): Repetition | undefined {
    const { site } = event;
    const commit = this.#commits.get(origin.call ?? origin.commit ?? origin.site);
    const isRetry = !origin.doubt && relationOf(error, event) === 'same-work';
    const hasSameRecords = isRetry && compareTransactions(event, error, origin) === 'same';
    const found = hasSameRecords
      ? { error, silenceReason: () => undefined }
      : origin.call && commit && this.#repeatedCall(event, error, origin, commit);
    if (!found || isFetchedAgain(event, error)) return undefined;
    if (commit && this.#wasMutatedSince(event, error, origin, commit)) return undefined;

    this.#guards.notePathTo(event);
    const send = repeatedSendOf(event, origin, hasSameRecords);
    return {
      error: found.error,
      silenceReason: () =>
        found.silenceReason() ??
        this.#checkpoints.silenceReasonOf(error, origin, event.payload) ??
        silenceReasonAt(isPeriodicSend(error, event) && (error.loop ?? site), 'heartbeat') ??
        silenceReasonAt(this.#guards.guardOf(send), 'duplicate-test'),
    };
  }

  /** Whether the records have changed since a commit, in a way that their symbolic values do not show. */
  #wasMutatedSince(
    event: OperationEvent,
    error: ErrorRecord,
    origin: ErrorOrigin,
    { heap, begin }: Commit,
  ): boolean {
    const { interpreter, state, payload = interpreter.values.undefined } = event;
    // Search the arguments of the calls since the failure too. On a path that assumes `JSON.stringify(job)`
    // to be null, the payload has lost that term, but the arguments still have it.
    const serialised = stackOf(event.invocation.frame)
      .filter(({ errors }) => errors.length > 0)
      .flatMap(({ args }) => args)
      .flatMap((arg) => partsOf(structuralValueOf(interpreter.values, state, arg)))
      .filter((part) => nameIn(part, 'built-in') === 'JSON.stringify');
    const sent = wholeObjectsIn(interpreter, [payload, ...serialised]);
    const stringsBefore = [...(this.#strings.get(begin) ?? [])];
    const stringsNow = stringsSentBy(event);
    // Between the attempts of a retry loop, a call such as `row.save()` is taken for bookkeeping.
    const fields = error.loop || has(error, Status.Counted) ? [] : valuesReadSince(event, heap);
    return (
      hasChanged(state, heap, sent) ||
      this.#changes.areLikely(origin, sent) ||
      fields.some((value) => this.#changes.mayBeAssigned(origin, value)) ||
      // `headers: { type: 'cancelled' }` has replaced `{ type: 'held' }`.
      hasReplacedString(stringsBefore, stringsNow)
    );
  }

  /** Finds a function that was on the stack of the failed commit, and is called again for the same work. */
  #repeatedCall(
    event: OperationEvent,
    error: ErrorRecord,
    origin: ErrorOrigin,
    commit: Commit,
  ): Repetition | undefined {
    const { interpreter, state, site, payload, invocation } = event;
    // Only a send to the same topics in a new transaction can repeat the commit's work.
    if (!payload || !has(error, Status.Restarted) || !hasSameTopics(payload, origin)) return undefined;
    const sent = wholeObjectsIn(interpreter, [payload]);
    const mayHaveChanged =
      this.#changes.arePossible(origin, sent) || hasNewSharedValue(state, commit.heap, sent);
    if (mayHaveChanged) return undefined;

    const failedCalls = stackOf(commit.frame);
    const newCalls = stackOf(invocation.frame).filter((frame) => !failedCalls.includes(frame));
    for (const second of newCalls) {
      const first = failedCalls.findLast(({ closure }) => closure.fn === second.closure.fn);
      if (!first) continue;
      if (hasOtherLiteralArguments(first, second)) return undefined;

      const atCall = caughtErrorAt(second, error);
      if (!atCall || isInvalidated(payload, atCall)) continue; // not caught yet, or a loop has moved on
      if (this.#mayDependOnFailure(origin, atCall, [first.site, second.site])) continue;
      if (!sendsSameInputs(event, error, commit, { first, second, atCall })) continue;

      const elements = sourcesOf(event, payload).filter(isElement);
      if (this.#isAnyStreamed(elements, newCalls)) continue; // a stream gives the second call other ones

      const isPeriodic = (): boolean => isPeriodicCall(event, atCall, origin, elements.length > 0);
      return {
        error: atCall,
        silenceReason: () => silenceReasonAt(isPeriodic() && (atCall.loop ?? site), 'heartbeat'),
      };
    }
    return undefined;
  }

  /** Whether one of the calls has got one of the elements from a `for await` loop. */
  #isAnyStreamed(elements: readonly Value[], calls: readonly Frame[]): boolean {
    return calls.some((call) => elements.some((element) => this.#streamed.get(call.site)?.has(element)));
  }

  /**
   * Whether an error origin has passed an undecided test that may detect the failure. A test inside the
   * repeated function is harmless if a success passes it undecided too, like `if (batch.length > 0)`.
   */
  #mayDependOnFailure({ doubt, site }: ErrorOrigin, atCall: ErrorRecord, calls: readonly Site[]): boolean {
    const mayBeHarmless = PUBLISHER_DOUBTS | DoubtReason.Progress | DoubtReason.Escape;
    if ((doubt?.reasons ?? 0) & ~mayBeHarmless) return true;

    const isHarmless = ({ reason, site: test }: Doubt): boolean => {
      if (reason & PUBLISHER_DOUBTS) return true;
      const isInRepeatedFunction = calls.some((call) => test.chain.includes(call));
      return isInRepeatedFunction && (reason === DoubtReason.Escape || this.#onSuccessPath.has(test.at));
    };
    if (!nestingOf(doubt).every(isHarmless)) return true;

    // A doubt from before the call cannot be judged without its place.
    return !atCall.origins.some((origin) => origin.site === site && hasPlacesOfAllDoubts(origin));
  }
}
