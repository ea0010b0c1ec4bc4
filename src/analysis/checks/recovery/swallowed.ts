/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that catches an application-recoverable error and continues as if nothing had happened.
 * A path is judged when it returns from its entry point or goes on to other records. At the end of the run,
 * fates/fates.ts says whether other code may still recover. Returning a status such as `false` is accepted,
 * unless the handler rethrows other fatal errors (listed-fatal-errors.ts).
 *
 * Reported:
 *   try { await transact(record); } catch (error) { console.error(error); }
 * Accepted:
 *   try { await transact(record); } catch (error) { console.error(error); throw error; }
 */
import { SKIPPED_RECOVERY } from '../../../taxonomy/index.ts';
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, STORED, variantsOf, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { contentsOf } from '../../domain/heap.ts';
import { encloses, isWithin, entrySiteOf } from '../../domain/sites.ts';
import type { Session } from '../../domain/sessions.ts';
import type { State } from '../../domain/state.ts';
import { creationSiteOf } from '../../domain/values.ts';
import { overlap } from '../../domain/variants.ts';
import { errorsIn } from '../../engine/errors/error-flow.ts';
import type { Exit, Frame } from '../../engine/interpreter.ts';
import type { Location } from '../../ir/instructions.ts';
import {
  lastingVariants,
  unabortableVariants,
  unknownVariants,
  variantsOfMistake,
} from '../../kafka/errors/effects.ts';
import { hasLeftRecordsBehind } from '../../kafka/records/record-changes.ts';
import { ALL_VARIANTS, certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';
import type { DetailOf } from '../finding-kind.ts';
import { ListedFatalErrors } from './listed-fatal-errors.ts';
import { divergence, userSite } from '../queries/report-sites.ts';
import { isGuarded } from '../queries/sole-error.ts';
import { isKeptInCall, isUnrecovered, type Fate } from './fates/fate.ts';

/** An error that a path has caught and not passed on. Other paths may still show a recovery. */
interface CaughtError {
  readonly origin: ErrorOrigin;
  readonly error: ErrorRecord;
  /** Its producer is closed, and then connected again. */
  readonly isReconnected: boolean;
}

interface Suspect extends CaughtError {
  /** The path has returned from its entry point. Otherwise it has gone on to other records. */
  readonly hasReturned: boolean;
  /** The path has gone on to other records with further errors, but those have left the producer usable. */
  readonly followsHarmlessErrors: boolean;
}

/**
 * A test of a flag that other functions assign is no excuse, since both of its sides may swallow the error:
 * `catch { if (isConnected) await tx.abort().catch(console.warn); return; }`. If one side does rethrow or
 * recover, `silenceReasonOf` withdraws the report.
 */
const IGNORED_DOUBTS = DoubtReason.SharedFlag;

/** The application-recoverable ("fatal") origins of an error. The application's own error has no `table`. */
const fatalOrigins = (error: ErrorRecord, among: bigint): ErrorOrigin[] =>
  error.table
    ? certainOrigins(error, among & variantsOfMistake(error.table, SKIPPED_RECOVERY), IGNORED_DOUBTS)
    : [];

const isFromAbort = ({ table }: ErrorRecord): boolean => table?.operation === 'abort';

/** If the producer has been used again, `no-defunct-producer-reuse` reports that use instead. */
const isCaughtWithProducerUntouched = (error: ErrorRecord): boolean =>
  has(error, Status.Caught) && !has(error, Status.ClosedOrReplaced | Status.Reused);

/** Whether a caught error was neither turned into a result, nor passed to other code, nor kept for later. */
const isIgnored = (error: ErrorRecord): boolean =>
  isCaughtWithProducerUntouched(error) && !has(error, Status.Returned | Status.Surfaced | STORED);

/** Whether a Kafka error was ignored, and has left its producer usable. */
const isHarmless = (error: ErrorRecord): boolean =>
  error.table !== undefined && isIgnored(error) && !(variantsOf(error) & lastingVariants(error.table));

/** `for (const line of lines) await publish(line).catch((e) => failures.push(e))` keeps its errors. */
const isCollectedInLoop = (error: ErrorRecord): boolean => error.loop !== undefined && has(error, STORED);

/** Whether an abort cleans up after another error. An exported `rollBack(tx)` is assumed to be used so. */
function isCleanUpAbort(state: State, session: Session): boolean {
  const followsFailure = state.errors.some((error) => !isFromAbort(error));
  const isKnownOpen = session.phase === 'open' && session.begin !== undefined;
  return followsFailure || !isKnownOpen;
}

/**
 * Whether a producer failed to connect before it was stored anywhere. The next call then creates another one,
 * so a caller may ignore the error:
 *
 *   const producer = create(); await producer.connect(); cached = producer;
 */
function wasNeverKept(
  { heap }: State,
  { producer, table }: ErrorRecord,
  { site, handler }: ErrorOrigin,
): boolean {
  const creation = creationSiteOf(producer);
  if (table?.operation !== 'init' || !creation || !handler) return false;

  const depthOfCreation = divergence(creation, site).chain.length;
  const depthOfHandler = divergence(handler, site).chain.length;
  if (depthOfCreation <= depthOfHandler) return false; // the handler's function has the producer

  const isStored = [...heap.values()].some((object) => contentsOf(object).includes(producer));
  return !isStored;
}

/**
 * Blames `recover` in `commit((error) => recover(error))`, if that function tests the error and starts the
 * next iteration. The callback itself decides nothing.
 */
function withDecidingHandler(origin: ErrorOrigin, innermost: Frame | undefined): ErrorOrigin {
  const { handler, choices } = origin;
  const test = choices.at(-1)?.site;
  const isTestedByCallee = handler && test && isWithin(test, handler) && !encloses(handler.at, test.at);
  if (!isTestedByCallee) return origin;

  for (let frame = innermost; frame; frame = frame.parent) {
    if (frame.site === test.caller) return { ...origin, handler: frame.site.beside(frame.closure.fn.at) };
  }
  return origin;
}

/**
 * The fatal origins of an error, if one path has caught it and neither passed it on nor recovered.
 *
 * @param others - The path's other errors.
 */
function unhandledOrigins(
  { interpreter, fates }: CheckContext,
  state: State,
  error: ErrorRecord,
  others: readonly ErrorRecord[],
): CaughtError[] {
  // `write(tx, record)` gets an open transaction from a known caller, which may still recover. The analysis
  // of that caller decides whether the error is swallowed.
  if (interpreter.entry?.isInTransaction) return [];
  if (has(error, Status.Surfaced)) return []; // as with `next(error)`

  // If the abort has failed too, the error that led to it is judged on the path where the abort succeeds.
  // Fencing has no such path. The abort's own error gets past this line, and `silenceReasonOf` decides.
  const abortError = others.find(isFromAbort);
  if (abortError && !isGuarded(abortError)) return [];
  const variants = abortError ? unabortableVariants(error) : ALL_VARIANTS;

  // A `disconnect()` is no recovery if the entry point connects the same producer on every call. By the next
  // call, that producer is no longer closed, only reconnected.
  const errorInNextCall = fates.afterNextConnect(error);
  if (!isCaughtWithProducerUntouched(errorInNextCall)) return [];

  const isReconnected = has(errorInNextCall, Status.Reconnected);
  return fatalOrigins(error, variants)
    .filter((origin) => !wasNeverKept(state, error, origin))
    .map((origin) => ({ error, origin, isReconnected }));
}

/** Selects the message. A `result` is a value that the entry point returns only after a failure. */
function detailOf({ fates }: CheckContext, { error, origin, isReconnected }: Suspect): DetailOf<'swallowed'> {
  const returnsStatus =
    has(error, Status.Returned) || fates.effectsOf(origin).some(({ kind }) => kind === 'result');
  if (returnsStatus) return 'status';
  if (isReconnected) return 'reconnected';

  const isTestedByHandler = origin.choices.some(({ handler }) => handler === origin.handler);
  return isTestedByHandler ? 'listed' : 'untested';
}

/** Whether a path has come from the module's top level, and has run to its end. */
const reachesEndOfScript = ({ interpreter }: CheckContext, { origin, hasReturned }: Suspect): boolean =>
  hasReturned && entrySiteOf(origin.site).at === interpreter.project.linted.main.at;

export const swallowed: Check = (context) => {
  const { interpreter, fates, records } = context;
  /** The handlers that a timer or a scheduler reaches. The next run may well make up for a failed one. */
  const scheduledHandlers = new Set<Location | undefined>();
  const cleanUpAborts = new Set<Location>();
  const suspects: Suspect[] = [];
  /** The errors that a handler has turned into a status, such as `false`. `finish` picks the wrong ones. */
  const withStatus: Suspect[] = [];
  const fatalLists = new ListedFatalErrors();
  /** The call frame in which the last operation ran. */
  let lastFrame: Frame | undefined;

  function addSuspect(suspect: Suspect): void {
    const { scheduled, current } = interpreter.coverage;
    if (scheduled.has(current)) scheduledHandlers.add(suspect.origin.handler?.at);
    if (has(suspect.error, Status.Returned)) withStatus.push(suspect);
    else suspects.push(suspect);
  }

  function judgeAtOtherRecords(state: State, error: ErrorRecord, errors: readonly ErrorRecord[]): void {
    // `failures.push(error)` keeps the error for later, so it is not swallowed.
    if (has(error, STORED)) return;

    const others = errors.filter((other) => other !== error);
    for (const caught of unhandledOrigins(context, state, error, others)) {
      addSuspect({
        ...caught,
        origin: withDecidingHandler(caught.origin, lastFrame),
        hasReturned: false,
        followsHarmlessErrors: others.length > 0 && others.every(isHarmless),
      });
    }
  }

  function judgeAtReturn({ state, value }: Exit): void {
    const taintOfResult = errorsIn(interpreter, state, [value], 'all');
    for (const error of state.errors) {
      const isInResult = (taintOfResult & error.bit) !== 0;
      if (isInResult || isCollectedInLoop(error)) continue; // as with `return { error }`

      const others = state.errors.filter((other) => other !== error);
      for (const caught of unhandledOrigins(context, state, error, others)) {
        addSuspect({ ...caught, hasReturned: true, followsHarmlessErrors: false });
      }
    }
  }

  /** Withdraws a report: with `true` if there is no mistake, or with a reason if the code may be right. */
  function silenceReasonOf(
    { origin, error, followsHarmlessErrors }: Suspect,
    endsScript: boolean,
  ): SilenceReason | true | undefined {
    // `await tx.abort().catch(console.warn); throw error;` may drop the error of its abort. That is wrong
    // only if the first error was harmless, and the program goes on to other records with a broken producer.
    const isFromCleanUp =
      origin.call?.table.operation === 'abort' && cleanUpAborts.has(userSite(origin.site).at);
    if (isFromCleanUp && !followsHarmlessErrors) return true;

    // After `if (isFenced(error)) throw error; return false;`, callers take `false` to mean "carry on". Such
    // a handler signals a fatal error by throwing, so its result is no signal.
    const ignoresResult = fatalLists.omits(origin);
    // A producer that still works may be kept after an error that the handler names, but not by default.
    const isDefault = error.table !== undefined && (origin.mask & unknownVariants(error.table)) !== 0n;
    // A handler may abort and go on if it reacts to a refused abort. That reaction must be an exit if the
    // handler lists fatal errors, or if its script then ends as if it had succeeded.
    const lacksExit =
      (ignoresResult || endsScript) && fates.refusals.after(origin).some(({ exit }) => exit?.kind !== 'exit');
    const isKept = (fate: Fate): boolean =>
      isDefault ? isUnrecovered(fate) || (fate === 'checked' && lacksExit) : isKeptInCall(fate);
    // Other code may recover, or be told by `isHealthy = false`, or get the error from `onError?.(error)`.
    return (
      fates.silenceReasonOf(error, origin, isKept) ??
      fates.failureSignalOf(origin, error, ignoresResult) ??
      (fates.isHandledOnSomePath(origin) ? silenceReasonAt(origin.handler, 'other-path') : undefined)
    );
  }

  /**
   * Whether a handler aborts after an unknown error, and the program then goes on as it does after a commit.
   * The abort shows that the producer works, but not that the records are safe.
   */
  function passesForCommit({ error, origin, hasReturned }: Suspect): boolean {
    // A loop over ticks or attempts may read the failed records again.
    const movesOn = hasReturned ? !error.loop : hasLeftRecordsBehind(interpreter, error, origin);
    if (!error.table || !movesOn || scheduledHandlers.has(origin.handler?.at)) return false;
    // Nobody may depend on the records, as with an audit event after a route's own work.
    const isConfirmed = records.comparison.repeatedReceiptsOf(origin).length > 0;
    const isSkipped = !hasReturned && records.comparison.isPurposeOfLoop(origin);
    return (
      (isConfirmed || isSkipped) &&
      fates.fateAcrossPaths(error, origin).fate === 'checked' &&
      overlap(records.ignoredVariantsOf(error, origin), unknownVariants(error.table))
    );
  }

  return {
    operation({ operation, state, site, session, invocation }) {
      lastFrame = invocation.frame;
      if (operation === 'close') fatalLists.noteEscalation(state, site);
      if (operation === 'abort' && isCleanUpAbort(state, session)) cleanUpAborts.add(userSite(site).at);
    },
    step(state, _taint, kind, site) {
      if (kind === 'throws') fatalLists.noteEscalation(state, site);
    },
    abandoned: judgeAtOtherRecords,
    exit(exit) {
      if (exit.kind === 'exit') fatalLists.noteEscalation(exit.state, exit.site);
      if (exit.kind === 'return') judgeAtReturn(exit);
    },
    finish() {
      // A status such as `false` is not enough from a handler that rethrows other fatal errors.
      suspects.push(...withStatus.filter(({ origin }) => fatalLists.omits(origin)));

      // The help asks these handlers to rethrow. It asks for an exit if all paths from a handler end a
      // script.
      const continuingHandlers = new Set(
        suspects
          .filter((suspect) => !reachesEndOfScript(context, suspect))
          .map(({ origin }) => origin.handler?.at),
      );

      for (const { origin, error } of [...suspects, ...withStatus].filter(passesForCommit)) {
        if (!origin.handler) continue;
        reportError(context, origin, {
          kind: 'swallowed',
          detail: 'ignored',
          site: origin.handler,
          receipt: records.comparison.repeatedReceiptsOf(origin)[0],
          dropsInLoop: error.loop !== undefined,
        });
      }

      for (const suspect of suspects) {
        const { origin } = suspect;
        if (!origin.handler) continue;
        const endsScript = !continuingHandlers.has(origin.handler.at);
        reportError(context, origin, {
          kind: 'swallowed',
          detail: detailOf(context, suspect),
          site: origin.handler,
          endsScript,
          dropsInLoop: suspect.error.loop !== undefined && !records.silenceReasonOf(suspect.error, origin),
          unless: () => silenceReasonOf(suspect, endsScript),
        });
      }
    },
  };
};
