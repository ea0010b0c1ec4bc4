/*
 * Rule: require-application-recoverable-path
 *
 * Reports a function that recovers from some failures, but that an unknown error can leave with its producer
 * in use. The two paths may differ by a test of the error, by the operation that failed, or by a missing
 * `await` that bypasses the `catch`. In `try { return tx.commit() }`, the bypassed `catch` is executed once,
 * to see whether it would have recovered.
 *
 * A function that replaces its producer shows that the recovery is its job, so its callers need not be known.
 * One that only closes the producer or exits for the errors that it lists is reported only when another
 * transaction is seen to begin on that producer.
 *
 * Reported:
 *   try { await transact(record); }
 *   catch (error) {
 *     if (error.type === 'INVALID_PRODUCER_EPOCH') producer = await connectProducer();
 *     throw error;
 *   }
 * Accepted:
 *   try { await transact(record); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 */
import { profileOf } from '../../../clients/index.js';
import { SKIPPED_RECOVERY } from '../../../taxonomy/index.js';
import { DoubtReason } from '../../domain/doubts.js';
import { has, Status, type Choice, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import { contains, isWithin, type Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { union } from '../../domain/values.js';
import { isSubset, overlap, without, type VariantTable } from '../../domain/variants.js';
import type { Interpreter } from '../../engine/interpreter.js';
import { shapelessVariants, unknownVariants, variantsOfMistake } from '../../kafka/effects.js';
import { isModelCode } from '../../project/project.js';
import { ALL_VARIANTS, certainOrigins, reportError, type Check, type CheckContext } from '../check.js';
import type { SilenceReason } from '../silence-reason.js';
import type { Fates } from '../queries/fates/fates.js';
import { isKeptInCall } from '../queries/fates/fate.js';
import { callFrom, divergence, functionAround } from '../queries/places.js';
import {
  isInTransaction,
  Recoveries,
  soleError,
  type Owner,
  type Recovered,
  type Recovery,
} from '../queries/fates/recoveries.js';
import { StoredTests } from '../queries/stored-tests.js';
import { addTo } from '../../../support/multimap.js';
import { BypassedHandlers, type Bypass } from '../queries/fates/bypassed-handlers.js';
import { KeptErrors, type Kept } from '../queries/kept-errors.js';

/** All undecided tests except those of the error itself. They do not change which errors take a path. */
const TESTS_OF_STATE = ~DoubtReason.ErrorTest;

/** The unknown errors of an operation on a path that keeps their producer. */
interface Suspect extends Kept {
  readonly origin: ErrorOrigin;
  readonly table: VariantTable;
  /** The variants of the operation after which some path keeps the producer. */
  readonly keptVariants: bigint;
  /** The recoveries from the other errors of the same operation. */
  readonly recovered: Recovered | undefined;
}

/** A suspect, and a recovery that only the listed errors of its operation reach. */
interface Skip extends Suspect {
  readonly recovery: Recovery;
}

/** Whether a path has closed the producer that it keeps. */
const isClosed = ({ error }: Suspect): boolean => has(error, Status.ClosedOrReplaced);

/**
 * Whether the producer is kept after some error that can be recognised as the client's. It is not here, where
 * only a plain `Error` skips the recovery, and that is probably the application's own:
 *
 *   catch (error) { if (error instanceof KafkaJSError) await renew(); throw error; }
 */
function keepsAfterClientError({ table, keptVariants }: Suspect): boolean {
  const recognisable = without(variantsOfMistake(table, SKIPPED_RECOVERY), shapelessVariants(table));
  return overlap(keptVariants, recognisable);
}

/** The recoveries that the suspect itself reaches on other paths. */
const recoveriesOf = ({ origin, recovered }: Suspect): Recovery[] =>
  [...(recovered?.bySite.values() ?? [])].filter(({ mask }) => isSubset(origin.mask, mask));

/**
 * The recoveries that the listed errors reach and the suspect does not. If the unknown error also reaches a
 * recovery on some paths, the other paths count only if they compare a counter, as in `if (++failures > 3)`,
 * which shows that they are feasible.
 */
function skippedBy(suspect: Suspect): Recovery[] {
  const { error, origin, table, recovered, keptVariants } = suspect;
  const own = recoveriesOf(suspect);
  const isConditional = own.some(
    ({ site, handler }) => origin.doubt !== undefined || isWithin(site, handler),
  );
  if (!recovered || (isConditional && !has(error, Status.Counted))) {
    return [];
  }
  // Only errors that need a new producer, or get one, count as listed. Exiting on a configuration error is
  // not a recovery.
  const needingRecovery = variantsOfMistake(table, SKIPPED_RECOVERY) | recovered.replaced;
  const otherErrors = without(table.raised, origin.mask);
  const listed = otherErrors & needingRecovery;
  const alwaysRecovered = without(listed, keptVariants);
  return [...recovered.bySite.values()].filter((recovery) =>
    own.includes(recovery)
      ? recovery.handler === origin.handler && overlap(recovery.mask, alwaysRecovered)
      : overlap(recovery.mask, isConditional ? alwaysRecovered : listed),
  );
}

/**
 * Whether the function replaces its producer when another operation fails, but not for the suspect:
 *
 *   try { await tx.send(record); } catch (error) { await renew(); throw error; }
 *   await tx.commit();
 */
function isReplacedOnlyAfterOthers(suspect: Suspect, owner: Owner): boolean {
  const { error, origin, table, isThrown } = suspect;
  // With librdkafka, an abort is the documented answer to a failed send.
  if (error.abort && profileOf(table.client).behaviour.refusesAbortWhenFatal) return false;
  // An unknown caller may exit after a throw, unless the recovering path shows that it does not.
  const mayEndInCaller = isThrown && !owner.throws;
  const isCertain = origin.doubt === undefined && recoveriesOf(suspect).length === 0;
  return isInTransaction(error) && owner.origin.site !== origin.site && isCertain && !mayEndInCaller;
}

/**
 * The tests at which the unknown error took one side and the errors that reach the recovery took the other.
 */
const decidingChoices = (origin: ErrorOrigin, { choices }: Recovery): Choice[] =>
  origin.choices.filter(
    ({ site, side, mask }) =>
      side !== undefined &&
      overlap(mask, origin.mask) &&
      choices.some(
        (other) => other.site === site && other.side === !side && !isSubset(origin.mask, other.mask),
      ),
  );

/**
 * Where to report: the handler, or, if it is a callback that passes its error on, the function that tests the
 * error.
 */
function reportedSiteOf(interpreter: Interpreter, handler: Site, call: Site): Site {
  const isCallback = interpreter.project
    .moduleOf(handler.at.file)
    ?.functions.some(({ at }) => at === handler.at);
  if (!isCallback || contains(handler.at, call.at) || !isWithin(call, handler)) return handler;
  return call.caller?.beside(functionAround(interpreter, call.at)) ?? handler;
}

function reportSkip(context: CheckContext, skip: Skip, storedTests: StoredTests): void {
  const { error, origin, table, recovery } = skip;
  const choices = decidingChoices(origin, recovery).map(storedTests.atOrigin);
  // A `catch` may decide, and leave the recovery to its `finally` or to the next iteration.
  const deciding = choices.at(-1)?.handler;
  const isDecidedEarlier =
    deciding && (deciding.caller === recovery.handler.caller || !isWithin(recovery.site, recovery.handler));
  const handler = isDecidedEarlier ? deciding : recovery.handler;
  const offender = divergence(choices.at(-1)?.site ?? handler, recovery.site);
  // Add to the report the fatal errors that the handler's list omits, which take the same path as the unknown
  // error.
  const omitted = without(variantsOfMistake(table, SKIPPED_RECOVERY), recovery.mask);
  const mask = certainOrigins(error, omitted)
    .filter((other) => other.site === origin.site)
    .reduce((all, other) => all | other.mask, origin.mask);
  reportError(
    context,
    { ...origin, mask, handler, choices },
    {
      kind: 'swallowed',
      detail: 'skipped',
      site: reportedSiteOf(context.interpreter, handler, offender),
      offender,
    },
  );
}

function reportSkips(context: CheckContext, skips: readonly Skip[], storedTests: StoredTests): void {
  const certain = skips.filter(
    ({ table, isReused, recovered, recovery }) =>
      table.operation !== 'init' && (isReused || overlap(recovery.mask, recovered?.replaced ?? 0n)),
  );
  // Once a handler is certain to be wrong, also report the less certain errors that it skips, as part of the
  // same mistake.
  for (const handler of new Set(certain.map(({ recovery }) => recovery.handler))) {
    const isHere = ({ recovery }: Skip): boolean => recovery.handler === handler;
    for (const skip of union(certain, skips).filter(isHere)) {
      reportSkip(context, skip, storedTests);
    }
  }
}

/** @param isInOwner - The suspect gets to the owner's handler too, and takes another branch there. */
function reportOtherOperation(
  context: CheckContext,
  suspect: Suspect,
  owner: Owner,
  isInOwner: boolean,
): void {
  const { error, origin, table, isReused } = suspect;
  // If no handler deals with the error, the reuse that follows says more.
  if (isReused && !isInOwner && !error.abort) {
    return;
  }
  const ownHandler = origin.handler?.caller === owner.handler.caller ? origin.handler : undefined;
  reportError(context, origin, {
    kind: 'swallowed',
    detail: 'other-operation',
    site: isInOwner ? owner.handler : (ownHandler ?? divergence(owner.handler, origin.site)),
    offender: callFrom(owner.handler, owner.site),
    related: owner.origin.site,
    quoted: { recovered: owner.origin.call?.table.operation ?? '', kept: table.operation },
  });
}

function reportBypass(context: CheckContext, { origin }: Suspect, { call, handler }: Bypass): void {
  reportError(context, origin, { kind: 'swallowed', detail: 'unawaited', site: call, related: handler });
}

/**
 * The unknown errors of the paths that keep their producer. A recovery that a listener or the next call
 * completes is added first.
 */
function suspectsAmong({ fates }: CheckContext, all: readonly Kept[], recoveries: Recoveries): Suspect[] {
  const kept = all.filter(({ error, isThrown }) => {
    const deferred = error.origins.filter((origin) => fates.isReplacedLater(error, origin));
    for (const origin of deferred) {
      recoveries.addDeferred(origin, isThrown);
    }
    return deferred.length === 0;
  });
  // A path that keeps its producer open is compared with those that close it, too.
  const [keptOpen, keptClosed] = [new Map<Site, bigint>(), new Map<Site, bigint>()];
  const keptLike = (error: ErrorRecord): Map<Site, bigint> =>
    has(error, Status.ClosedOrReplaced) ? keptClosed : keptOpen;
  for (const { error } of kept) {
    for (const origin of error.origins) {
      recoveries.addEvents(origin);
    }
    for (const { site, mask } of certainOrigins(error, ALL_VARIANTS, TESTS_OF_STATE)) {
      keptLike(error).set(site, mask | (keptLike(error).get(site) ?? 0n));
    }
  }
  return kept.flatMap((path) => {
    const { error } = path;
    const { table } = error;
    if (!table) {
      return [];
    }
    return certainOrigins(error, unknownVariants(table), DoubtReason.SharedFlag | DoubtReason.Progress)
      .map((origin) => ({
        ...path,
        origin,
        table,
        keptVariants: keptLike(error).get(origin.site) ?? 0n,
        recovered: recoveries.openTo(error, origin),
      }))
      .filter(keepsAfterClientError);
  });
}

/** The code that may recover on a suspect's path, although the path itself does not. */
function silenceReasonOf(
  fates: Fates,
  recoveries: Recoveries,
  suspect: Suspect,
  recovering: Recovered | undefined,
): SilenceReason | undefined {
  const { error, origin, isReused } = suspect;
  return (
    recoveries.otherRecoveryOf(origin, recovering, isReused && !isClosed(suspect)) ??
    (isClosed(suspect) ? undefined : fates.silenceReasonOf(error, origin, isKeptInCall))
  );
}

/** Closing the producer may be a way to give up. This tells whether the function is called again anyway. */
function isUsedAfterClose(
  fates: Fates,
  recoveries: Recoveries,
  suspect: Suspect,
  recovering: Recovered | undefined,
): boolean {
  const { error, origin, isReused, isThrown } = suspect;
  const { fate } = fates.fateAcrossPaths(error, origin);
  // A function that also throws after it has replaced its producer expects to be called again after a throw.
  const throwsAfterReplacing = recovering?.throwsAfterReplacing === true;
  if (isThrown) return throwsAfterReplacing && (fate === 'closed' || fate === 'kept');
  // A caller cannot know that it should give up if both paths return the same result.
  const isCalledAgain = isReused || (!throwsAfterReplacing && recoveries.looksAlike(origin, recovering));
  return isCalledAgain && fate === 'kept' && fates.variantsLeftWith('closed', error, origin) !== 0n;
}

export const skippedRecovery: Check = (context) => {
  const { interpreter, fates } = context;
  const recoveries = new Recoveries(interpreter);
  const storedTests = new StoredTests();
  const keptErrors = new KeptErrors(interpreter, fates);
  const bypasses = new BypassedHandlers(interpreter);
  /** For each operation, the handlers that branch while they hold its unknown error. */
  const branching = new Map<Site, Set<Site | undefined>>();

  function noteBranch(state: State): void {
    const error = soleError(state);
    const unknown = error?.table ? unknownVariants(error.table) : 0n;
    for (const { site, mask, handler } of error?.origins ?? []) {
      if (overlap(mask, unknown)) {
        addTo(branching, site, handler);
      }
    }
  }

  /**
   * Whether a suspect is reported. If other code may recover, this records the silence reason for `explain`.
   *
   * @param recovering - The paths with which it is compared.
   */
  function confirm(suspect: Suspect, recovering: Recovered | undefined): boolean {
    const { origin } = suspect;
    const silenceReason = silenceReasonOf(fates, recoveries, suspect, recovering);
    if (silenceReason) {
      reportError(context, origin, {
        kind: 'swallowed',
        detail: 'skipped',
        site: origin.site,
        unless: () => silenceReason,
      });
      return false;
    }
    return !isClosed(suspect) || isUsedAfterClose(fates, recoveries, suspect, recovering);
  }

  function skipsOf(suspect: Suspect): Skip[] {
    const isTested = ({ handler }: Recovery): boolean =>
      branching.get(suspect.origin.site)?.has(handler) === true && !isModelCode(handler.at);
    const skipped = skippedBy(suspect).filter(isTested);
    return skipped.length > 0 && confirm(suspect, suspect.recovered)
      ? skipped.map((recovery) => ({ ...suspect, recovery }))
      : [];
  }

  return {
    ...keptErrors.observer,
    replacing: recoveries.observer.replacing,
    bypassed: bypasses.bypassed,
    tested(state, test, site, isBranch) {
      storedTests.tested(state, test, site, isBranch);
      if (isBranch) {
        noteBranch(state);
      }
    },
    branched: noteBranch,
    operation(event) {
      recoveries.observer.operation(event);
      keptErrors.observer.operation(event);
    },
    exit(exit) {
      recoveries.observer.exit(exit);
      keptErrors.observer.exit(exit);
    },
    finish() {
      const suspects = suspectsAmong(context, keptErrors.all(), recoveries);
      const skips = suspects.flatMap(skipsOf);
      reportSkips(context, skips, storedTests);
      // A handler that recovers only from listed errors is no model for the other operations, and is reported
      // itself.
      const listing = new Set(skips.map(({ recovery }) => recovery.handler));
      for (const suspect of suspects.filter((kept) => !isClosed(kept))) {
        const bypass = bypasses.byOperation.get(suspect.origin.site);
        const owner = recoveries.owners.get(suspect.origin.begin);
        if (bypass && confirm(suspect, suspect.recovered)) {
          reportBypass(context, suspect, bypass);
        } else if (
          owner &&
          !listing.has(owner.handler) &&
          isReplacedOnlyAfterOthers(suspect, owner) &&
          confirm(suspect, recoveries.byOperation.get(owner.origin.site))
        ) {
          const isInOwner = branching.get(suspect.origin.site)?.has(owner.handler) === true;
          reportOtherOperation(context, suspect, owner, isInOwner);
        }
      }
    },
  };
};
