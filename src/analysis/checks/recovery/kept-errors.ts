/*
 * Collects, for recovery-suspects.ts, the errors after which a path keeps the producer: the path begins
 * another transaction on it, returns it to a pool, or leaves an entry point that may be called again. Only a
 * path with a `soleError` counts: one Kafka call has failed, which is not an abort, and nothing else has.
 * What a second failure leads to says nothing about how the first error is handled.
 */
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import { entrySiteOf } from '../../domain/sites.ts';
import { acquisitionSiteOf, type Value } from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Exit, Interpreter } from '../../engine/interpreter.ts';
import type { Observer } from '../../kafka/events.ts';
import { isOnProducer } from '../../kafka/errors/error-relations.ts';
import type { Fates } from './fates/fates.ts';
import { Pools } from './pools.ts';
import { soleError } from '../queries/sole-error.ts';

export interface Kept {
  readonly error: ErrorRecord;
  /** Another transaction is seen to begin on the producer, or it goes back into a pool. */
  readonly isReused: boolean;
  /** The entry point throws, and no reuse shows that its caller goes on. An unknown caller may then exit. */
  readonly isThrown: boolean;
}

const isKeptByHandler = (error: ErrorRecord): boolean =>
  has(error, Status.Caught) && !has(error, Status.ClosedOrReplaced);

/** Whether the exiting entry point has created an error's producer. Its next call may then create another. */
function isCreatedInCall({ site }: Exit, { producer }: ErrorRecord): boolean {
  const creation = acquisitionSiteOf(producer);
  return creation !== undefined && entrySiteOf(creation) === entrySiteOf(site);
}

export class KeptErrors {
  readonly #kept = new Map<ErrorRecord, Kept>();
  /**
   * The errors whose producer is closed, or was created in the failed call. They count only if the next call
   * is seen to get that producer: it does after `producer ??= create()`, but not after `producer = create()`.
   */
  readonly #unconfirmed = new Set<ErrorRecord>();
  readonly #pools: Pools;
  /** The collection to which each error's producer was added. */
  readonly #collections = new Map<ErrorRecord, Value>();

  private readonly interpreter: Interpreter;
  private readonly fates: Fates;

  constructor(interpreter: Interpreter, fates: Fates) {
    this.interpreter = interpreter;
    this.fates = fates;
    this.#pools = new Pools(interpreter);
  }

  #noteReuse(error: ErrorRecord): void {
    // A reuse shows that a throw has not stopped the caller. But `await producer.disconnect(); throw error;`
    // stays a way to give up, which half-recovery.ts judges.
    const isThrown = has(error, Status.ClosedOrReplaced) && this.#kept.get(error)?.isThrown === true;
    this.#kept.set(error, { error, isReused: true, isThrown });
    this.#unconfirmed.delete(error);
  }

  readonly observer = {
    operation: ({ operation, runner, state, producer }) => {
      // `runner.run(work)` replaces its own producer, so its begin is no reuse.
      const error = operation === 'begin' && !runner ? soleError(state) : undefined;
      if (error && isKeptByHandler(error) && isOnProducer(error, producer)) this.#noteReuse(error);
    },
    retained: (state, value, target, site) => {
      const [error] = this.#pools.add(state, value, target, site);
      if (error && error === soleError(state) && isKeptByHandler(error)) {
        this.#collections.set(error, target);
      }
    },
    exit: (exit) => {
      const error = soleError(exit.state);
      if (!error || has(error, Status.Replaced) || this.#kept.has(error)) return;
      // In `write(tx, record)`, the caller has begun the transaction, and so is the one to recover.
      if (exit.entry.isInTransaction || !this.fates.lifetimes.mayRunAgain(exit, error)) return;

      if (has(error, Status.ClosedOrReplaced) || isCreatedInCall(exit, error)) {
        this.#unconfirmed.add(error);
      }
      this.#kept.set(error, { error, isReused: false, isThrown: exit.kind === 'throw' });
    },
    nextCall: ({ operation, producer, runner }, errors) => {
      // The error of `queue(worker)` goes to the code that added the task, which may then exit.
      if (operation !== 'begin' || runner || behaviourOf(this.interpreter.entry).passesErrorsOn) return;
      for (const error of errors) {
        if (this.#kept.has(error) && error.producer === producer) this.#noteReuse(error);
      }
    },
  } satisfies Observer;

  /** Call it once all entry points have run. */
  all(): Kept[] {
    const { fates } = this;
    for (const [error, collection] of this.#collections) {
      if (this.#pools.has(collection)) this.#noteReuse(error);
    }
    // The second call has got the same producer after these errors, which confirms them.
    const cached = [...this.#unconfirmed].filter((error) =>
      error.origins.every((origin) => fates.isCached(error, origin)),
    );
    // After `if (isFenced(error)) isStale = true`, the next call replaces the producer. That error is no
    // mistake, but is returned too: recovery-suspects.ts compares it with those that keep the producer.
    const operationsWithCachedError = new Set(
      cached.flatMap(({ origins }) => origins.map(({ site }) => site)),
    );
    const isFlagged = (error: ErrorRecord): boolean =>
      error.origins.some(
        (origin) => operationsWithCachedError.has(origin.site) && fates.isReplacedLater(error, origin),
      );
    return [...this.#kept.values()].filter(
      ({ error }) => !this.#unconfirmed.has(error) || cached.includes(error) || isFlagged(error),
    );
  }
}
