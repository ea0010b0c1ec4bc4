/*
 * Finds the suspects: the paths on which an unknown error (one that no Kafka table names) leaves its producer
 * in use. That alone is no mistake, since a caller may recover. It becomes one if another path of the same
 * function recovers, which shows that the recovery is this function's job:
 *
 *   catch (error) { if (isFenced(error)) await renew(); throw error; }  // the suspect skips `renew()`
 *
 * kept-errors.ts collects the paths that keep the producer, and fates/recoveries.ts those that recover.
 * skipped-recovery.ts, bypassed-recovery.ts and unrecovered-operation.ts each compare the two in one way.
 */
import { SKIPPED_RECOVERY } from '../../../taxonomy/index.ts';
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isSubset, overlap, without, type VariantTable } from '../../domain/variants.ts';
import { shapelessVariants, unknownVariants, variantsOfMistake } from '../../kafka/errors/effects.ts';
import { ALL_VARIANTS, certainOrigins, reportError, type CheckContext } from '../check.ts';
import type { SilenceReason } from '../silence-reason.ts';
import type { Fates } from './fates/fates.ts';
import { isUnrecovered } from './fates/fate.ts';
import { Recoveries, type Recovered, type Recovery } from './fates/recoveries.ts';
import { StoredTests } from './stored-tests.ts';
import { BypassedHandlers } from './fates/bypassed-handlers.ts';
import { KeptErrors, type Kept } from './kept-errors.ts';
import { oncePer } from '../../../support/memoize.ts';
import type { Observer } from '../../kafka/events.ts';
import { soleError } from '../queries/sole-error.ts';

/** The doubts to ignore when asking which errors take a path: all but an undecided test of the error. */
const TESTS_OF_STATE = ~DoubtReason.ErrorTest;

/** The unknown errors of an operation on a path that keeps their producer. */
export interface Suspect extends Kept {
  readonly origin: ErrorOrigin;
  readonly table: VariantTable;
  /** The variants of the operation after which some path keeps the producer. */
  readonly keptVariants: bigint;
  /** The recoveries from the other errors of the same operation. */
  readonly recovered: Recovered | undefined;
}

/** Whether a path has closed the producer that it keeps. */
export const isClosed = ({ error }: Suspect): boolean => has(error, Status.ClosedOrReplaced);

/**
 * Whether the producer is kept after some error that can be recognised as the client's. In this example, only
 * a plain `Error` skips the recovery, and that is probably the application's own:
 *
 *   catch (error) { if (error instanceof KafkaJSError) await renew(); throw error; }
 */
function keepsAfterClientError({ table, keptVariants }: Suspect): boolean {
  const recognisable = without(variantsOfMistake(table, SKIPPED_RECOVERY), shapelessVariants(table));
  return overlap(keptVariants, recognisable);
}

/** The recoveries that the suspect itself reaches on other paths. */
export const recoveriesOf = ({ origin, recovered }: Suspect): Recovery[] =>
  [...(recovered?.bySite.values() ?? [])].filter(({ mask }) => isSubset(origin.mask, mask));

/** Moves a path from `all` to `recoveries` if it sets a flag for a later `if (isBroken) await renew()`. */
function withoutDeferredRecoveries(fates: Fates, all: readonly Kept[], recoveries: Recoveries): Kept[] {
  const kept: Kept[] = [];
  for (const path of all) {
    const { error, isThrown } = path;
    const deferred = error.origins.filter((origin) => fates.isReplacedLater(error, origin));
    for (const origin of deferred) recoveries.addDeferred(origin, isThrown);
    if (deferred.length === 0) kept.push(path);
  }
  return kept;
}

/** The unknown errors of the paths that keep their producer, each with the recoveries of its operation. */
function suspectsAmong({ fates }: CheckContext, all: readonly Kept[], recoveries: Recoveries): Suspect[] {
  const kept = withoutDeferredRecoveries(fates, all, recoveries);

  // For each operation, the variants after which the producer is kept. The paths that keep it open are
  // counted separately, so that they can be compared with those that close it.
  const keptOpen = new Map<Site, bigint>();
  const keptClosed = new Map<Site, bigint>();
  const keptVariantsFor = (error: ErrorRecord): Map<Site, bigint> =>
    has(error, Status.ClosedOrReplaced) ? keptClosed : keptOpen;
  for (const { error } of kept) {
    for (const origin of error.origins) recoveries.addEvents(origin); // `this.emit('fatal')` may recover
    // `pathMask` has the fencing errors too, which a handler that only aborts does not list either.
    for (const { site, pathMask = 0n } of certainOrigins(error, ALL_VARIANTS, TESTS_OF_STATE)) {
      keptVariantsFor(error).set(site, pathMask | (keptVariantsFor(error).get(site) ?? 0n));
    }
  }

  return kept.flatMap((path) => {
    const { error } = path;
    const { table } = error;
    if (!table) return [];
    // An undecided test of a flag or a counter, such as `if (isStopping)`, does not excuse the path.
    return certainOrigins(error, unknownVariants(table), DoubtReason.SharedFlag | DoubtReason.Progress)
      .map((origin) => ({
        ...path,
        origin,
        table,
        keptVariants: keptVariantsFor(error).get(origin.site) ?? 0n,
        recovered: recoveries.availableTo(error, origin),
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
  const isReusedOpen = isReused && !isClosed(suspect);
  const ownEffect = recoveries.otherRecoveryOf(origin, recovering, isReusedOpen);
  if (isClosed(suspect)) return ownEffect; // `isUsedAfterClose` asks for the fate of a closed producer
  return ownEffect ?? fates.silenceReasonOf(error, origin, isUnrecovered);
}

/**
 * Whether a function is called again with the producer that it has closed. Otherwise the close is a valid way
 * to give up. These handlers always close the producer, but replace it only after a listed error:
 *
 *   if (isFenced(error)) { cached = undefined; } throw error;             // callers cannot tell: reported
 *   if (isFenced(error)) { cached = undefined; return 503; } return 500;  // the caller may exit on a 500
 */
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
  // Any other fate means that something reacts to the close, such as a `DISCONNECT` listener that exits.
  if (isThrown) return throwsAfterReplacing && (fate === 'closed' || fate === 'kept');
  // Without a seen reuse, the caller is assumed to call again if it cannot tell the close from a recovery:
  // neither path throws, and both have the same results and effects.
  const isCalledAgain = isReused || (!throwsAfterReplacing && recoveries.looksAlike(origin, recovering));
  // No variants are left if other paths get a working producer after the close.
  return isCalledAgain && fate === 'kept' && fates.variantsLeftWith('closed', error, origin) !== 0n;
}

/** What the three checks share in one run. */
class Suspects {
  readonly recoveries: Recoveries;
  readonly bypasses: BypassedHandlers;
  readonly storedTests = new StoredTests();
  /** Only skipped-recovery.ts installs it, so that it gets each event once. */
  readonly observer: Observer;
  /** For each operation, the handlers that branch while they hold its unknown error. */
  readonly #branching = new Map<Site, Set<Site | undefined>>();
  readonly #keptErrors: KeptErrors;
  #all: readonly Suspect[] | undefined;

  private readonly context: CheckContext;

  constructor(context: CheckContext) {
    this.context = context;
    this.recoveries = new Recoveries(context.interpreter);
    this.#keptErrors = new KeptErrors(context.interpreter, context.fates);
    this.bypasses = new BypassedHandlers(context.interpreter);

    const recoveries = this.recoveries.observer;
    const kept = this.#keptErrors.observer;
    this.observer = {
      ...kept,
      replacing: recoveries.replacing,
      bypassed: this.bypasses.bypassed,
      tested: (state, test, site, isBranch) => {
        this.storedTests.tested(state, test, site, isBranch);
        if (isBranch) this.#noteBranch(state);
      },
      branched: this.#noteBranch,
      operation(event) {
        recoveries.operation(event);
        kept.operation(event);
      },
      exit(exit) {
        recoveries.exit(exit);
        kept.exit(exit);
      },
    };
  }

  readonly #noteBranch = (state: State): void => {
    const error = soleError(state);
    const unknown = error?.table ? unknownVariants(error.table) : 0n;
    for (const { site, mask, handler } of error?.origins ?? []) {
      if (overlap(mask, unknown)) this.#branching.getOrInsert(site, new Set()).add(handler);
    }
  };

  /** Ask only once all entry points have run. */
  get all(): readonly Suspect[] {
    return (this.#all ??= suspectsAmong(this.context, this.#keptErrors.all(), this.recoveries));
  }

  /** Whether a handler branches while it holds the error of a suspect. */
  branchesIn(handler: Site, { origin }: Suspect): boolean {
    return this.#branching.get(origin.site)?.has(handler) === true;
  }

  /**
   * Whether a suspect is reported. It is not if other code may recover on its path.
   *
   * @param recovering - The recovering paths with which it is compared.
   */
  confirm(suspect: Suspect, recovering: Recovered | undefined): boolean {
    const { context, recoveries } = this;
    const { origin } = suspect;
    const reason = silenceReasonOf(context.fates, recoveries, suspect, recovering);
    if (!reason) {
      return !isClosed(suspect) || isUsedAfterClose(context.fates, recoveries, suspect, recovering);
    }
    // `unless` always withdraws this report, so that only `explain` shows it.
    reportError(context, origin, {
      kind: 'swallowed',
      detail: 'skipped',
      site: origin.site,
      unless: () => reason,
    });
    return false;
  }
}

export const suspectsOf = oncePer((context: CheckContext): Suspects => new Suspects(context));
