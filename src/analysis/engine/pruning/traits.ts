/*
 * Decides which states a costly run keeps. A full analysis has a state for each combination of errors, flags
 * and counters. Instead, a state is kept only if it has a new trait: a value of one variable, or a pair of an
 * error origin and one flag. The number of states is then a sum, and not a product.
 *
 * What may excuse a finding is a trait too: how far a recovery has got, the reactions to an error, and
 * the sides of the tests that may lead to a recovery.
 *
 * Traits are strings. That of a variable is its outline, which has the form `place:value`. For example,
 * `r3:0` says that register 3 is zero, and `.status:?` that a field `status` is unknown.
 */
import { has, Status } from '../../domain/errors.ts';
import type { HeapObject } from '../../domain/heap.ts';
import { isKeptInJoin } from '../../domain/reachability.ts';
import type { Session } from '../../domain/sessions.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { Interpreter } from '../interpreter.ts';

/** The statuses that say how far a recovery has got. */
const RECOVERY_STATUSES = Status.Caught | Status.ClosedOrReplaced | Status.Replaced | Status.Restarted;

/** The live registers of a block, or the arguments of a recursive call. */
export type Locals = readonly (Value | undefined)[];

/** A short text for what a test can tell about a value. Producers from the same place get the same text. */
function outlineOf(value: Value | undefined): string {
  if (value?.kind === 'constant') return value.value === 0 ? '0' : `=${value.id}`;
  if (value?.kind === 'completion') return `>${value.exits}`;
  if (value?.kind === 'cursor') return `#${value.index}`;
  if (value?.kind === 'promise') return `${value.isRejected} ${outlineOf(value.value)}`;
  if (value?.kind === 'closure') return `@${value.fn.at.start}`;
  if (value?.kind !== 'term') return value?.kind ?? '?';
  if (value.taint !== 0) return 'error';
  return isKeptInJoin(value) ? `@${value.site?.at.start ?? ''}` : '?';
}

/** What a test can tell about the size of a list or a map. */
function sizeOutlineOf({ isExact, isNonEmpty }: HeapObject): string {
  if (isExact) return isNonEmpty ? 'exact' : '0';
  return isNonEmpty ? 'some' : '?';
}

/** The outlines of the locals, with objects and truthy constants treated as unknown. */
export const controlOutlinesOf = (locals: Locals): string[] =>
  locals.map((value, index) => {
    const isData = value?.kind === 'object' || (value?.kind === 'constant' && Boolean(value.value));
    return `r${index}:${isData ? '?' : outlineOf(value)}`;
  });

/** The outline of each variable, consulted field and collection. */
export function outlinesOf(interpreter: Interpreter, { heap }: State, locals: Locals): string[] {
  const consulted = interpreter.pruning.consultedFields();
  const outlines = locals.map((value, index) => `r${index}:${outlineOf(value)}`);
  for (const [{ id }, object] of heap) {
    const { kind, fields, keys, items } = object;
    for (const [name, value] of fields) {
      if (consulted.has(name) || keys?.has(name)) outlines.push(`.${name}:${outlineOf(value)}`);
    }
    if (kind === 'cell' || kind === 'deferred') outlines.push(`${id}:${outlineOf(items[0])}`);
    else if (kind === 'list' || kind === 'map') outlines.push(`${id}:${sizeOutlineOf(object)}`);
  }
  return outlines;
}

/** Whether an outline may be a flag's, to be paired with each error origin. Zero and unknown are not. */
const isFlag = (outline: string): boolean => !outline.endsWith(':0') && !outline.endsWith(':?');

/** Matches `r3:0`. In an open transaction, every local is paired, for `if (sent > 0) await tx.commit()`. */
const isLocal = (outline: string): boolean => outline.startsWith('r');

/** Matches `r3:0` and `r3:=17`, where 17 is the id of a constant. */
export const outlinesConstant = (outline: string): boolean => /:(?:0|=\d+)$/.test(outline);

const typestateOf = ({ producer, phase, isClosed, setup = 'initialised', isEscaped }: Session): string =>
  `${outlineOf(producer)} ${isClosed || phase} ${setup} ${isEscaped}`;

/** Whether each error of a path is the application's own, or has had its producer closed or replaced. */
export const needsNoRecovery = ({ errors }: State): boolean =>
  errors.every((error) => !error.table || has(error, Status.ClosedOrReplaced));

/** Whether a path's first error is a commit's. It can then show a replay, even with a new producer. */
export const hasFailedCommit = ({ errors }: State): boolean => errors[0]?.table?.operation === 'commit';

export const hasOpenTransaction = ({ sessions }: Pick<State, 'sessions'>): boolean =>
  sessions.some(({ phase, isClosed }) => phase === 'open' && !isClosed);

/** The traits of the states that have passed one point. */
export class SeenTraits {
  /** For each subject, such as an error origin, the variants with which it has had each trait. */
  readonly #seen = new Map<string, Map<string, bigint>>();

  /** Returns whether a trait is new for the subject, or comes with a new one of the `variants`. */
  #add(subject: string, traits: readonly string[], variants = 1n): boolean {
    const seen = this.#seen.get(subject) ?? new Map<string, bigint>();
    this.#seen.set(subject, seen);
    let isNew = false;
    for (const trait of traits) {
      const known = seen.get(trait);
      const hasNoNewVariant = known === variants || (known !== undefined && (known | variants) === known);
      if (hasNoNewVariant) continue;
      seen.set(trait, known === undefined ? variants : known | variants);
      isNew = true;
    }
    return isNew;
  }

  /** Records the traits of a state. Returns whether any was new. */
  add({ errors, sessions, pending, recoveryBranches, marks }: State, outlines: readonly string[]): boolean {
    const isOpen = hasOpenTransaction({ sessions });
    const recoveries = errors.map(({ bit, status }) => `${bit}/${status & RECOVERY_STATUSES}`);
    const stage = `${isOpen} ${recoveries.join()}`;
    const isApplicationError = errors.length > 0 && !errors[0]?.table;
    // The application's own errors are not paired with flags.
    const flags = isApplicationError
      ? []
      : outlines.filter((outline) => isFlag(outline) || (isOpen && isLocal(outline)));
    const traits = [
      `${pending.length > 0} ${errors.map(({ status }) => status).join()}`,
      ...sessions.map(typestateOf),
      ...recoveryBranches.map(({ site, side }) => `${site.id}/${String(side)}`),
      ...flags,
    ];

    // An outline is new only once. A trait is new again for each stage of a recovery and each failed call.
    let isNew = this.#add(`value ${isOpen}`, outlines);
    if (this.#add(stage, [...traits, `marks ${marks}`])) isNew = true;
    for (const { call, doubt, handler, reactions, mask } of errors.flatMap(({ origins }) => origins)) {
      const failedCall = `${stage} ${call?.site.id ?? ''} ${!doubt}`;
      const handling = `handler ${handler?.at.start ?? ''} ${reactions.length > 0}`;
      if (this.#add(failedCall, [...traits, handling], mask)) isNew = true;
    }
    return isNew;
  }
}
