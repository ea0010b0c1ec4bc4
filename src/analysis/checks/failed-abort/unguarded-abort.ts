/*
 * Rule: no-unguarded-abort
 *
 * Reports an abort whose failure hides the error that led to it.
 * The code that would have received the original error receives the abort's error instead.
 *
 * Reported:
 *   try { await tx.send(record); } catch (error) { await tx.abort(); throw error; }
 * Accepted:
 *   try { await tx.send(record); } catch (error) { await tx.abort().catch(console.error); throw error; }
 */
import { isTimeout } from '../../../taxonomy/index.ts';
import { profileOf } from '../../../clients/index.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { encloses, isWithin, type Site } from '../../domain/sites.ts';
import { maskOf, overlap, rowsIn, without } from '../../domain/variants.ts';
import { errorsIn } from '../../engine/errors/error-flow.ts';
import type { Exit } from '../../engine/interpreter.ts';
import { inDoubtVariants, isPicked } from '../../kafka/errors/effects.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { hasUnseenCallers, namedFunctionAround } from '../queries/unseen-callers.ts';
import { callFrom } from '../queries/report-sites.ts';

/** Where an error ends up: a handler, an unknown call, or `caller` for the caller of the entry point. */
type Recipient = Site | 'caller';

/** An error that has led to an abort, on a path that has left its entry point. */
interface AbortCause {
  readonly abort: Site;
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly recipient: Recipient | undefined;
}

/** A failed abort whose error has gone where the original error has not. */
interface Suspect {
  readonly abort: Site;
  /** The recipient of the abort's error. */
  readonly recipient: Recipient;
  readonly abortOrigin: ErrorOrigin;
  readonly original: ErrorOrigin;
}

/**
 * Whether a handler has thrown something else in place of a Kafka error, as in
 * `catch { throw new Error('failed'); }`. An application's error has a `thrownAs` from the start.
 */
const wasSubstituted = ({ thrownAs, table }: ErrorRecord): boolean =>
  thrownAs !== undefined && table !== undefined;

/** Whether the entry point returns normally, and no other code gets to see the error. */
const isDropped = ({ error, recipient }: AbortCause, { kind }: Exit): boolean =>
  kind === 'return' && recipient !== 'caller' && !has(error, Status.Surfaced);

/** Whether other code has got the original error, as with `done(error)`, whatever became of the abort. */
const isPassedOnAnyway = ({ error, recipient }: AbortCause): boolean =>
  recipient !== undefined && has(error, Status.Surfaced);

/**
 * Whether KIP-1050 answers each of these errors with an abort. If that abort fails, the caller needs its
 * error: after the original one, it would keep the producer.
 *
 *   if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
 *   throw error;
 */
function needsOnlyAbort({ table }: ErrorRecord, origin: ErrorOrigin): boolean {
  if (!table) return false;
  // With the Node.js clients, the help would drop the abort's error, which swallowed-abort.ts reports.
  if (!profileOf(table.client).behaviour.followsKipHandling) {
    return isPicked(origin) && !overlap(origin.mask, inDoubtVariants(table));
  }
  const others = [...rowsIn(table, without(origin.mask, maskOf(table, 'producer-abortable')))];
  return others.every((row) => table.operation === 'send' && isTimeout(row));
}

/** @param resultTaint - The errors in the value that the entry point returns or throws, one bit for each. */
const recipientOf = (error: ErrorRecord, resultTaint: number): Recipient | undefined =>
  resultTaint & error.bit ? 'caller' : error.recipient;

function abortCauseOf(error: ErrorRecord, resultTaint: number): AbortCause | undefined {
  const { abort } = error;
  const [origin] = certainOrigins(error);
  // Once another transaction has begun (`Restarted`), a later abort is no answer to this error.
  if (!abort || !origin || has(error, Status.Restarted)) return undefined;
  return { abort, error, origin, recipient: recipientOf(error, resultTaint) };
}

/*
 * Compares two kinds of paths. Those on which an abort fails show who receives its error. Those on which it
 * succeeds show whether that recipient would have received the original error.
 */
export const unguardedAbort: Check = ({ interpreter, report }) => {
  /** For each abort that has run, the handler that had caught an error before it, if any. */
  const handlers = new Map<Site, Site | undefined>();
  /** The aborts after which a path begins the transaction again. */
  const retried = new Set<Site>();
  /** For each abort, where the original error ends up if the abort succeeds. */
  const recipientsOfOriginal = new Map<Site, Set<Recipient>>();
  /** For each abort, where an error ends up that the program throws instead of the original one. */
  const recipientsOfSubstitute = new Map<Site, Set<Recipient>>();
  /** For each abort, the handlers that drop the original error in the end. */
  const droppingHandlers = new Map<Site, Set<Recipient>>();
  const suspects: Suspect[] = [];

  function noteSuccessfulAbort(cause: AbortCause, exit: Exit): void {
    const { abort, error, recipient } = cause;
    if (!recipient) return;

    if (isDropped(cause, exit)) droppingHandlers.getOrInsert(abort, new Set()).add(recipient);
    else if (wasSubstituted(error)) recipientsOfSubstitute.getOrInsert(abort, new Set()).add(recipient);
    else recipientsOfOriginal.getOrInsert(abort, new Set()).add(recipient);
  }

  function noteFailedAbort(cause: AbortCause, abortError: ErrorRecord, resultTaint: number): void {
    const recipient = recipientOf(abortError, resultTaint);
    if (!recipient) return;
    // Both errors arrive together, as with `throw new AggregateError([error, abortError])`.
    if (recipient === cause.recipient) return;
    if (isPassedOnAnyway(cause)) return;
    if (certainOrigins(cause.error).every((origin) => needsOnlyAbort(cause.error, origin))) return;

    const { abort, origin: original } = cause;
    for (const abortOrigin of certainOrigins(abortError)) {
      if (abortOrigin.site === abort) suspects.push({ abort, recipient, abortOrigin, original });
    }
  }

  /**
   * Whether the code that gets the abort's error gets the original, or a substitute, if the abort succeeds.
   */
  function recipientNeedsOriginal({ abort, recipient }: Suspect): boolean {
    if (recipientsOfOriginal.get(abort)?.has(recipient)) return true;
    // `throw new Error('gave up')` after the last attempt says less than the abort's error does.
    if (retried.has(abort)) return false;
    return recipientsOfSubstitute.get(abort)?.has(recipient) === true;
  }

  /**
   * Whether the known caller drops the original error, as `publish(record).catch(() => {})` does, but the
   * function is exported, and its other callers may need that error.
   */
  function otherCallerMayNeedOriginal({ abort, recipient }: Suspect): boolean {
    if (recipient === 'caller' || !droppingHandlers.get(abort)?.has(recipient)) return false;

    const handler = handlers.get(abort);
    if (handler?.at.file !== interpreter.project.linted.file) return false;
    const fn = namedFunctionAround(interpreter, handler);
    if (!fn) return false;

    const isDroppedByCaller = !recipient.chain.some(({ at }) => encloses(fn.at, at));
    return isDroppedByCaller && hasUnseenCallers(interpreter, fn, handlers.keys());
  }

  function reportSuspect({ abort, recipient, abortOrigin, original }: Suspect): void {
    const handler = handlers.get(abort);
    // In `producer.abortTransaction(5000, (abortError) => done(abortError ?? error))`, the callback has to
    // change, so the report is at the abort itself.
    const isPassedOnByCallback = recipient !== 'caller' && isWithin(recipient, abort);
    reportError({ report }, abortOrigin, {
      kind: 'unguarded-abort',
      site: isPassedOnByCallback ? abort : callFrom(handler, abort),
      offender: abort,
      related: original.site,
      earlier: { ...original, handler, choices: [] },
    });
  }

  return {
    operation({ operation, state, site }) {
      if (operation === 'begin') {
        for (const { abort } of state.errors) if (abort) retried.add(abort);
      } else if (operation === 'abort' && !handlers.get(site)) {
        handlers.set(
          site,
          state.errors.findLast(({ table }) => table?.operation !== 'abort')?.origins[0]?.handler,
        );
      }
    },
    exit(exit) {
      const { state, value } = exit;
      const resultTaint = errorsIn(interpreter, state, [value], 'all');
      const abortError = state.errors.find(({ table }) => table?.operation === 'abort');

      for (const error of state.errors) {
        if (error === abortError) continue;
        const cause = abortCauseOf(error, resultTaint);
        if (!cause) continue;

        if (abortError) noteFailedAbort(cause, abortError, resultTaint);
        else noteSuccessfulAbort(cause, exit);
      }
    },
    finish() {
      for (const suspect of suspects) {
        if (recipientNeedsOriginal(suspect) || otherCallerMayNeedOriginal(suspect)) reportSuspect(suspect);
      }
    },
  };
};
