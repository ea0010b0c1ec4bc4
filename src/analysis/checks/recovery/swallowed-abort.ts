/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that aborts after the errors that need no recovery, and drops the abort's own error. That
 * error is then the only sign of a broken producer. swallowed.ts accepts `abort().catch(log); throw error`,
 * because there the first error can still cause a recovery.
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
import { has, Status, STORED, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { Flag, hasFlag } from '../../domain/values.ts';
import { isSubset, overlap } from '../../domain/variants.ts';
import type { Exit } from '../../engine/interpreter.ts';
import { isPicked, unknownVariants, variantsOfMistake } from '../../kafka/errors/effects.ts';
import { certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { surfacedAtExit } from '../queries/exits.ts';
import { callFrom } from '../queries/report-sites.ts';
import { isGuarded, soleError } from '../queries/sole-error.ts';
import { silenceReasonAt } from '../silence-reason.ts';
import { isGone, isHandled, isKeptAfterCall } from './fates/fate.ts';
import type { Refusal } from './fates/refused-aborts.ts';
import { suspectsOf } from './recovery-suspects.ts';

/** A path from an error to the end of its entry point, or to the next begin. */
type Path = Omit<Refusal, 'abortError'>;

/** Whether a path only catches the abort's error, and the program can go on to another transaction. */
function goesOn({ interpreter, fates }: CheckContext, abortError: ErrorRecord, exit?: Exit): boolean {
  if (!isGuarded(abortError) || has(abortError, Status.Surfaced | STORED)) return false;
  if (!exit) return true;
  if (surfacedAtExit(interpreter, exit) & abortError.bit) return false; // `return { error: abortError }`
  // `write(tx, record)` leaves the rest to the known caller that has begun the transaction.
  if (interpreter.entry?.isInTransaction || fates.isStopping(exit.state)) return false;
  return exit.entry.kind === 'exported' || fates.lifetimes.mayRunAgain(exit, abortError);
}

/** Whether the path of an unknown error recovers, or throws while the picked errors do not. */
function escalates({ fates }: CheckContext, { error, origin, exit }: Path, picked: Path): boolean {
  if (exit?.kind === 'throw' && picked.exit?.kind !== 'throw') return true;
  // After `else await producer.close(); throw error`, unknown callers must recover, and may after any error.
  const isLeftToCallers = exit?.kind === 'throw' && exit.entry.kind === 'exported';
  if (isLeftToCallers && fates.fateAtExit(exit, error) === 'closed') {
    return fates.isReplacedLater(error, origin);
  }
  if (has(error, Status.ClosedOrReplaced) || (exit && isHandled(fates.fateAtExit(exit, error)))) return true;
  return fates.isRecoverySeen(error, origin) || fates.emitsEvent(origin);
}

export const swallowedAbort: Check = (context) => {
  const { fates } = context;
  /** The paths of each operation's unknown errors. */
  const unknownPaths = new Map<Site, Path[]>();
  /** Where each handler throws an unknown error. */
  const throws = new Map<Site | undefined, Site>();
  /** The variants of an abort's error to which its handler reacts on some path. */
  const heeded = new Map<Site, bigint>();
  const suspects: (Refusal & { readonly isProducerGone: () => boolean })[] = [];

  function unknownOriginsOf(error: ErrorRecord | undefined): ErrorOrigin[] {
    return error?.table ? certainOrigins(error, unknownVariants(error.table)) : [];
  }

  /** The path that skips a reaction is not a mistake: `if (isStopping) return; process.exit(1);` */
  function noteReaction({ errors }: State, site: Site): void {
    for (const { call, handler, mask } of errors.flatMap(({ origins }) => origins)) {
      if (call?.table.operation !== 'abort' || !handler || !isWithin(site, handler)) continue;
      heeded.set(handler, mask | (heeded.get(handler) ?? 0n));
    }
  }

  function notePath(state: State, exit?: Exit): void {
    const [error, abortError, third] = state.errors;
    if (!error || third || has(error, Status.Restarted)) return;
    for (const origin of unknownOriginsOf(soleError(state))) {
      unknownPaths.getOrInsert(origin.site, []).push({ error, origin, exit });
    }

    if (abortError?.table?.operation !== 'abort' || !goesOn(context, abortError, exit)) return;
    for (const origin of certainOrigins(error).filter(isPicked)) {
      const ending = exit && fates.deferEnding(exit, error);
      const isProducerGone = (): boolean => ending !== undefined && isGone(ending().fate);
      suspects.push({ error, origin, abortError, exit, isProducerGone });
    }
  }

  /** The first step that unknown errors take. One in the handler that has made the abort is preferred. */
  function stepOf({ origin }: Path, handler: Site | undefined): Site | undefined {
    const all = suspectsOf(context).recoveries.byOperation.get(origin.site)?.bySite.values() ?? [];
    const recoveries = [...all].filter(({ mask }) => overlap(mask, origin.mask));
    const steps = [...recoveries, ...fates.effectsOf(origin)].map(({ site }) => site);
    const inHandler = steps.find((site) => handler && isWithin(site, handler));
    return inHandler ? callFrom(handler, inHandler) : (throws.get(handler) ?? steps[0]);
  }

  return {
    operation({ operation, state }) {
      if (operation === 'begin') notePath(state);
    },
    replacing: noteReaction,
    // While the top level runs, its objects are not yet shared, so `health.isOk = false` is no step.
    retained(state, value, _target, site) {
      if (value.kind === 'constant' && !hasFlag(value, Flag.Counter)) noteReaction(state, site);
    },
    step(state, _taint, kind, site) {
      noteReaction(state, site);
      if (kind !== 'throws') return;
      for (const { handler } of unknownOriginsOf(soleError(state))) throws.set(handler, site);
    },
    exit(exit) {
      if (exit.kind === 'exit') noteReaction(exit.state, exit.site);
      if (exit.kind !== 'side') notePath(exit.state, exit);
    },
    finish() {
      for (const suspect of suspects) {
        const { error, origin: picked, abortError } = suspect;
        // If an unknown error can keep the producer too, that is the mistake, and other checks report it.
        const others = unknownPaths.get(picked.site) ?? [];
        if (!others[0] || !others.every((other) => escalates(context, other, suspect))) continue;
        if (suspect.isProducerGone() || fates.refusals.isAnswered(suspect)) continue;

        const fatal = abortError.table ? variantsOfMistake(abortError.table, SKIPPED_RECOVERY) : 0n;
        for (const origin of certainOrigins(abortError, fatal)) {
          const related = stepOf(others[0], origin.raisedIn ?? picked.handler);
          const { handler, mask } = origin;
          if (!handler || !related) continue;
          const isHeeded = isSubset(mask, heeded.get(handler) ?? 0n);
          reportError(context, origin, {
            kind: 'swallowed',
            detail: 'abort',
            site: handler,
            related,
            earlier: picked,
            unless: () =>
              silenceReasonAt(isHeeded && handler, 'other-path') ??
              fates.silenceReasonOf(error, picked, isKeptAfterCall),
          });
        }
      }
    },
  };
};
