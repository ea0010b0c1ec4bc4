/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that aborts after the errors that need no recovery, and drops the abort's own error or
 * lets it skip the recovery. That error is the only sign of a broken producer. swallowed.ts accepts
 * `abort().catch(log); throw error`, because there the first error can still cause a recovery.
 *
 * Reported, with Confluent's client:
 *   try { await producer.transaction(); await producer.send(record); await producer.commit(); }
 *   catch (error) {
 *     if (error.code !== ABORTABLE) process.exit(1);
 *     await producer.abort().catch(console.error);
 *     throw error;
 *   }
 * Accepted:
 *   try { await producer.transaction(); await producer.send(record); await producer.commit(); }
 *   catch (error) {
 *     if (error.code !== ABORTABLE) process.exit(1);
 *     await producer.abort().catch(() => process.exit(1));
 *     throw error;
 *   }
 */
import { SKIPPED_RECOVERY } from '../../../taxonomy/index.ts';
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { sharedContents } from '../../domain/reachability.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { overlap } from '../../domain/variants.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Exit } from '../../engine/interpreter.ts';
import { runState } from '../../engine/run-state.ts';
import {
  defunctVariants,
  isListed,
  isPicked,
  unknownVariants,
  variantsOfMistake,
} from '../../kafka/errors/effects.ts';
import { certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { writtenIn } from '../queries/report-sites.ts';
import { isGuarded, soleError } from '../queries/sole-error.ts';
import { AbortReactions } from './abort-reactions.ts';
import { isGone, isHandled, isKeptAfterCall } from './fates/fate.ts';
import type { Refusal } from './fates/refused-aborts.ts';
import { suspectsOf } from './recovery-suspects.ts';

/** A path from an error to the end of its entry point, or to the next begin. */
type Path = Omit<Refusal, 'abortError'>;

interface Suspect extends Refusal {
  readonly isProducerGone: () => boolean;
}

/** The aborts after whose failure only unseen code can recover. `no-unrecovered-producer` warns of them. */
export const abortsLeftToUnseenCode = runState(() => new Set<Site>());

/** Whether the program can go on to another transaction after a failed abort. */
function goesOn({ interpreter, fates }: CheckContext, abortError: ErrorRecord, exit?: Exit): boolean {
  if (!exit) return has(abortError, Status.Caught);
  // `write(tx, record)` leaves the rest to the known caller that has begun the transaction.
  if (exit.kind === 'exit' || interpreter.entry?.isInTransaction || fates.isStopping(exit.state)) {
    return false;
  }
  // An error that a consumer's handler throws stops that consumer, unless the client retries it.
  const { repeats, ignoresThrow } = behaviourOf(exit.entry);
  if (exit.kind === 'throw' && !isGuarded(abortError) && repeats && !ignoresThrow) return false;
  return exit.entry.kind === 'exported' || fates.lifetimes.mayRunAgain(exit, abortError);
}

/** Whether the path of an unknown error recovers, or throws while Kafka's abortable errors do not. */
function escalates({ fates }: CheckContext, { error, origin, exit }: Path, picked: Path): boolean {
  if (exit?.kind === 'throw' && picked.exit?.kind !== 'throw' && isPicked(picked.origin)) return true;
  // After `else await producer.close(); throw error`, unknown callers must recover, and may after any error.
  const isLeftToCallers =
    exit?.entry.kind === 'exported' && (exit.kind === 'throw' || has(error, Status.Surfaced));
  if (isLeftToCallers && fates.fateAtExit(exit, error) === 'closed') {
    return fates.isReplacedLater(error, origin);
  }
  if (has(error, Status.ClosedOrReplaced) || (exit && isHandled(fates.fateAtExit(exit, error)))) return true;
  return fates.isRecoverySeen(error, origin) || fates.emitsEvent(origin);
}

/**
 * Whether a failed abort leaves the same flags as an unknown error, after which the next call replaces the
 * producer: `await abort().then(() => { isBusy = false; }, console.warn);`.
 */
function isReplacedAlike({ fates }: CheckContext, { error, origin, exit }: Path, suspect: Path): boolean {
  if (!exit || !suspect.exit || fates.fateAtExit(exit, error) !== 'kept') return false;
  if (fates.effectsOf(origin).length > 0 || !fates.isRecoverySeen(error, origin)) return false;
  return new Set(sharedContents(exit.state)).isSubsetOf(new Set(sharedContents(suspect.exit.state)));
}

/** Whether a begin is repeated at once on a new producer, so that no call fails because of the old one. */
const isBegunAnew = ({ error, exit }: Path): boolean => !exit && !error.loop && has(error, Status.Replaced);

export const swallowedAbort: Check = (context) => {
  const { interpreter, fates } = context;
  /** The paths of each operation's unknown errors. */
  const unknownPaths = new Map<Site | undefined, Path[]>();
  /** Where each handler throws an unknown error. */
  const throws = new Map<Site | undefined, Site>();
  /** The failed aborts on a producer that their entry point does not get as an argument. */
  const withKnownOwner = new Set<Site['at']>();
  const reactions = new AbortReactions(interpreter, fates);
  const suspects: Suspect[] = [];

  function unknownOriginsOf(error: ErrorRecord | undefined): ErrorOrigin[] {
    return error?.table ? certainOrigins(error, unknownVariants(error.table)) : [];
  }

  function notePath(state: State, exit?: Exit): void {
    const [error, abortError, third] = state.errors;
    if (!error || third || has(error, Status.Restarted)) return;
    for (const origin of unknownOriginsOf(soleError(state))) {
      unknownPaths.getOrInsert(origin.site, []).push({ error, origin, exit });
    }

    if (abortError?.table?.operation !== 'abort') return;
    if (error.abort && !isArgument(error.producer)) withKnownOwner.add(error.abort.at);
    if (!goesOn(context, abortError, exit)) return;
    for (const origin of certainOrigins(error).filter((each) => !each.call || isListed(each))) {
      const ending = exit && fates.deferEnding(exit, error);
      const isProducerGone = (): boolean => ending !== undefined && isGone(ending().fate);
      suspects.push({ error, origin, abortError, exit, isProducerGone });
    }
  }

  /** What unknown errors do in place of a listed one. For the application's own, those of each operation. */
  function unknownPathsBeside({ call, site, begin }: ErrorOrigin): Path[] {
    if (call) return unknownPaths.get(site) ?? [];
    return [...unknownPaths.values()]
      .flat()
      .filter(({ origin }) => origin.begin === begin && origin.site !== begin);
  }

  /** Whether something closes or replaces the producer, although the abort's handler does not. */
  function isRecoveredAnyway(suspect: Suspect, others: readonly Path[]): boolean {
    const { error, origin, abortError } = suspect;
    if (suspect.isProducerGone() || has(error, Status.ClosedOrReplaced)) return true;
    // An exported `tryPublish(producer)` is judged with the caller in its file that supplies the producer.
    if (error.abort && isArgument(error.producer) && withKnownOwner.has(error.abort.at)) return true;
    if (others.some((other) => isReplacedAlike(context, other, suspect))) return true;

    const afterBegin = unknownPaths.get(origin.begin) ?? [];
    if (afterBegin.some(isBegunAnew)) return true;
    // If the begin is in the `try`, the next call fails and then recovers. That does not excuse an abort
    // whose error is dropped after one of Kafka's abortable errors.
    const recoversAtBegin =
      afterBegin.length > 0 && afterBegin.every((path) => escalates(context, path, suspect));
    const isOwnOrBare = !origin.call || !isGuarded(abortError);
    return recoversAtBegin && isOwnOrBare && suspect.exit !== undefined;
  }

  /** The first step with which unknown errors recover. One in the abort's handler is preferred. */
  function stepOf({ origin }: Path, handler: Site | undefined): Site | undefined {
    const all = suspectsOf(context).recoveries.byOperation.get(origin.site)?.bySite.values() ?? [];
    const recoveries = [...all].filter(({ mask }) => overlap(mask, origin.mask));
    const steps = [...recoveries, ...fates.effectsOf(origin)].map(({ site }) => site);
    const inHandler = steps.find((site) => handler && isWithin(site, handler));
    return inHandler ? writtenIn(handler, inHandler) : (throws.get(handler) ?? steps[0]);
  }

  function judge(suspect: Suspect): void {
    const { error, origin: listed, abortError } = suspect;
    // If an unknown error can keep the producer too, that is the mistake, and other checks report it.
    const others = unknownPathsBeside(listed);
    if (!others[0] || !others.every((other) => escalates(context, other, suspect))) return;
    if (!abortError.table || isRecoveredAnyway(suspect, others)) return;

    const fatal = variantsOfMistake(abortError.table, SKIPPED_RECOVERY) | defunctVariants(abortError.table);
    const isBare = !isGuarded(abortError);
    for (const origin of certainOrigins(abortError, fatal)) {
      const related = stepOf(others[0], origin.raisedIn ?? listed.handler);
      const site = isBare ? origin.site : origin.handler;
      if (!site || !related) continue;
      if (reactions.mayRecoverAfter(suspect, origin)) {
        if (!isBare) abortsLeftToUnseenCode(interpreter).add(origin.site);
        continue;
      }
      reportError(context, origin, {
        kind: 'swallowed',
        detail: isBare ? 'bare-abort' : 'abort',
        site,
        related,
        earlier: listed,
        unless: () =>
          (isBare ? undefined : reactions.otherPathOf(origin)) ??
          fates.silenceReasonOf(error, listed, isKeptAfterCall),
      });
    }
  }

  return {
    ...reactions.observer,
    operation({ operation, state }) {
      if (operation === 'begin') notePath(state);
    },
    step(state, taint, kind, site) {
      reactions.observer.step(state, taint, kind, site);
      if (kind !== 'throws') return;
      for (const { handler } of unknownOriginsOf(soleError(state))) throws.set(handler, site);
    },
    exit(exit) {
      reactions.observer.exit(exit);
      if (exit.kind !== 'side') notePath(exit.state, exit);
    },
    finish() {
      for (const suspect of suspects) judge(suspect);
    },
  };
};
