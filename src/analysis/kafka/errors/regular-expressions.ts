/*
 * Runs the user's regular expressions in time that is linear in the text, so that no pattern can stall the
 * analysis.
 */
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import type { Term } from '../../domain/values.ts';
import { loadLibrary } from '../../project/load-library.ts';

/** The position of the first match in a text, or -1. */
type Search = (text: string) => number;

/**
 * Words and anchors with at most one group of alternatives. JavaScript's own engine cannot backtrack far in
 * them.
 */
const PLAIN = /^[\w^$|: -]*(?:\((?:\?:)?[\w^$|: -]*\)[\w^$|: -]*)?$/;

/** What RE2 accepts with another meaning than JavaScript: some escapes, and POSIX classes. */
const AMBIGUOUS = /\\[aACEpPQz]|\[:/;

/**
 * The most characters that a pattern may have once its counted repetitions, such as `{3}`, are written out.
 */
const MAX_SIZE = 20_000;

/** An upper bound of that size: the pattern's length times the count of each repetition. */
const sizeBoundOf = (source: string): number =>
  [...source.matchAll(/(\d{1,9}),?\}/g)].reduce(
    (size, [, count]) => size * Math.max(1, Number(count)),
    source.length,
  );

function compile(source: string, flags: string): Search {
  const native = new RegExp(source, flags);
  if (PLAIN.test(source)) return (text) => text.search(native);
  const { RE2JS } = loadLibrary('re2js');
  const pattern = RE2JS.compile(
    RE2JS.translateRegExp(source),
    native.ignoreCase ? RE2JS.CASE_INSENSITIVE : 0,
  );
  return onceByKey((text: string) => {
    const matcher = pattern.matcher(text);
    const isFound = native.sticky ? matcher.lookingAt() : matcher.find();
    return isFound ? matcher.start() : -1;
  });
}

/**
 * Compiles the pattern of a term, for texts of one line. There is no `search` if it is invalid or too large,
 * or needs backtracking, as lookarounds and backreferences do.
 */
export const searchFor = oncePer((_: Term, source: string, flags: string): { readonly search?: Search } => {
  if (AMBIGUOUS.test(source) || flags.includes('v') || sizeBoundOf(source) > MAX_SIZE) return {};
  try {
    return { search: compile(source, flags) };
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof loadLibrary('re2js').RE2JSException) return {};
    throw error;
  }
});
