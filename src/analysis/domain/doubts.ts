/*
 * What the analysis could not decide on a path. A check stays silent on a path with a doubt, unless the code
 * is wrong however the doubt is resolved. The doubt of a branch is dropped where its two sides meet again.
 */
import type { Site } from './sites.js';

export const Reason = {
  /** A test of the error that cannot be evaluated, such as an unknown predicate. */
  ErrorTest: 1,
  /** A test of a flag, counter or collection that was written since the transaction began. */
  Progress: 2,
  /** A test of a flag that other entry points assign. */
  SharedFlag: 4,
  /** Unknown code has received the producer or the transaction. */
  Escape: 8,
  /** The error was raised inside of unknown code or given to it, and may or may not come out again. */
  UnknownHandler: 16,
  /** The path waits for a promise that the error may have left unsettled. */
  Unsettled: 32,
  /**
   * The error is assumed to pass a test that is never true. Only a run that follows what the author meant has
   * such paths.
   */
  NeverTrue: 64,
} as const;

export type Reason = (typeof Reason)[keyof typeof Reason];

/** Doubts are interned: equal doubts are the same object. */
export interface Doubt {
  readonly site: Site;
  readonly reason: Reason;
  /** The side of the branch that the path took. Undefined for a doubt that is never dropped. */
  readonly side: boolean | undefined;
  /** The undecided branch around this one. */
  readonly outer: Doubt | undefined;
  /** The reasons of this doubt and of all that it stands for, as a bit set. */
  readonly reasons: number;
}

/**
 * Deeper branches are not told apart, so that n branches do not make 2^n doubts. `a(e) && b(e) && c(e)` has
 * this depth.
 */
const MAX_NESTING = 3;

const interned = new WeakMap<Site, Doubt[]>();

function intern(doubt: Doubt): Doubt {
  const known = interned.get(doubt.site) ?? [];
  const same = known.find(
    ({ reason, side, outer, reasons }) =>
      reason === doubt.reason && side === doubt.side && outer === doubt.outer && reasons === doubt.reasons,
  );
  if (!same) interned.set(doubt.site, [...known, doubt]);
  return same ?? doubt;
}

/** A doubt and those around it, outermost first. */
export const nestingOf = (doubt: Doubt | undefined): Doubt[] =>
  doubt ? [...nestingOf(doubt.outer), doubt] : [];

/** The doubt of a path that had `outer` and meets another. `side` is given for a branch. */
export function withDoubt(outer: Doubt | undefined, site: Site, reason: Reason, side?: boolean): Doubt {
  const nesting = nestingOf(outer);
  const reasons = reason | (outer?.reasons ?? 0);
  if (outer && nesting.some((one) => one.site === site && one.reason === reason)) return outer;
  const doubt = { site, reason, side, outer, reasons };
  const isPermanent = outer !== undefined && outer.side === undefined;
  if (side !== undefined && !isPermanent && nesting.length < MAX_NESTING) return intern(doubt);
  const cause = side === undefined && !isPermanent ? doubt : (nesting[0] ?? doubt);
  return intern({ ...cause, side: undefined, outer: undefined, reasons });
}

/** Whether two doubts are the two sides of one branch. */
export const areOpposite = (a: Doubt | undefined, b: Doubt | undefined): boolean =>
  a?.side !== undefined && b?.side === !a.side && a.site === b.site && a.outer === b.outer;

/** Whether a path with `doubt` says all that one with `other` does. */
export const subsumes = (doubt: Doubt | undefined, other: Doubt | undefined): boolean =>
  doubt === undefined || doubt === other || (other?.outer !== undefined && subsumes(doubt, other.outer));

/** The doubt of two paths that are joined into one. */
export const joinDoubts = (a: Doubt | undefined, b: Doubt | undefined): Doubt | undefined =>
  areOpposite(a, b) ? a?.outer : subsumes(b, a) ? b : a;
