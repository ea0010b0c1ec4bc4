import { sameNames, type Library } from './library.ts';

/** `matchPattern` and the patterns of `P` are natives, in `../patterns.ts`. */
export const TS_PATTERN: Library = {
  source: `
function matched(result) {
  const self = function () { return this; };
  const end = () => result;
  return { with: self, when: self, returnType: self, narrow: self, otherwise: end, exhaustive: end, run: end };
}
function match(value) {
  const self = function () { return this; };
  const end = (handler) => (isGiven(handler) ? handler(value) : endPath());
  return {
    with(...patterns) {
      const handler = patterns.pop();
      const guard = takeGuard(patterns);
      if (!matchPattern(value, ...patterns) || (isGiven(guard) && !guard(value))) return this;
      return matched(handler(selectionOf(value, ...patterns), value));
    },
    when(predicate, handler) {
      return predicate(value) ? matched(handler(value, value)) : this;
    },
    returnType: self,
    narrow: self,
    otherwise: end,
    exhaustive: end,
    run: end,
  };
}
function isMatching(pattern, value) {
  return isGiven(value) ? matchPattern(value, pattern) : (given) => matchPattern(given, pattern);
}
`,
  exports: sameNames('ts-pattern:', ['match', 'isMatching']),
  isParallel: true,
};
