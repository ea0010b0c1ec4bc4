/*
 * Finds the shared variable or field that a failed call leaves in the way of later calls:
 *
 *   isBusy = true; await transact(rows); isBusy = false;  // a flag that only a success resets
 *   tail = tail.then(() => transact(record));             // a queue that keeps the rejection
 *   const producer = await (cached ??= connect());        // a cached promise that has rejected
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import { entrySiteOf, isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isRejected, type Value } from '../../domain/values.ts';
import type { Interpreter, SharedTarget } from '../../engine/interpreter.ts';
import { accessedName, allInstructionsOf } from '../../ir/uses.ts';
import type { DetailOf } from '../finding-kind.ts';
import { isWriteTested } from '../recovery/fates/path-effects.ts';

/** An assignment of a shared variable or field, on all of its paths. */
interface Write {
  readonly site: Site;
  readonly name: string;
  readonly values: Set<Value>;
  /** On paths without an error, it comes before the commit, after it, or both. */
  readonly times: Set<'before-commit' | 'after-commit'>;
  /** The failed calls that it follows. */
  readonly failures: Set<Site>;
}

export interface BlockingWrite {
  readonly detail: DetailOf<'blocked'>;
  readonly site: Site;
  readonly name: string;
}

/** Its answers are final once all entry points have run. */
export class BlockingWrites {
  readonly #bySite = new Map<Site, Write>();
  readonly #byEntry = new Map<Site, Write[]>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  note(state: State, value: Value, site: Site, { name }: SharedTarget): void {
    const write = this.#bySite.getOrInsertComputed(site, () => {
      const added: Write = { site, name, values: new Set(), times: new Set(), failures: new Set() };
      this.#byEntry.getOrInsert(entrySiteOf(site), []).push(added);
      return added;
    });
    write.values.add(value);
    if (state.isOnSuccessPath) write.times.add(state.hasCommitted ? 'after-commit' : 'before-commit');
    for (const origin of state.errors.flatMap(({ origins }) => origins)) write.failures.add(origin.site);
  }

  /** Whether a callback that was not executed assigns the same name, as a watchdog's timer may. */
  #mayBeResetElsewhere({ site, name }: Write): boolean {
    const { project, entered } = this.interpreter;
    return (project.moduleOf(site.at.file)?.functions ?? [])
      .filter((fn) => fn.name === undefined && fn.depth > 0 && !entered.has(fn))
      .flatMap(allInstructionsOf)
      .some((code) => (code.op === 'write' || code.op === 'store') && accessedName(code) === name);
  }

  #detailOf(write: Write, others: readonly Write[], failure: Site): DetailOf<'blocked'> | undefined {
    const { site, values, times, failures } = write;
    // A write that only a failure makes refuses further work on purpose. Any other write may be the reset.
    if (times.size === 0 || others.some((other) => other.failures.has(failure))) return undefined;
    const isResetAfterCommit = others.some((other) => other.times.has('after-commit'));

    // The engine runs an asynchronous call at once, so its promise is stored after the failure.
    if (failures.has(failure) && [...values].some(isRejected)) {
      if (isResetAfterCommit) return 'flag';
      return times.has('after-commit') ? 'queue' : 'cache';
    }
    // `isBusy = true`, or `running = run().catch(log)`.
    const isTaken = [...values].every(({ kind }) =>
      kind === 'constant' ? times.has('before-commit') : kind === 'promise',
    );
    return isTaken && isResetAfterCommit && isWriteTested(this.interpreter, site) ? 'flag' : undefined;
  }

  /**
   * The write that stays in effect after a failure, and that may block the next call.
   *
   * @param loop - If it is given, only the writes in this loop count.
   */
  after({ site: failure }: ErrorOrigin, loop: Site | undefined): BlockingWrite | undefined {
    const inEntry = this.#byEntry.get(entrySiteOf(failure)) ?? [];
    const writes = inEntry.filter(({ site }) => !loop || isWithin(site, loop));
    for (const write of writes) {
      const others = writes.filter((other) => other !== write && other.name === write.name);
      const detail = this.#detailOf(write, others, failure);
      if (detail && !this.#mayBeResetElsewhere(write)) return { detail, site: write.site, name: write.name };
    }
    return undefined;
  }
}
