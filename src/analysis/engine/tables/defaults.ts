/*
 * Finds where a classifier supplies its default, such as the right side of
 * `TABLE[error.code] ?? 'abortable'`. Only the trace uses it.
 */
import { has, Status, type ErrorOrigin } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isImportedConstant, isNullish, type Value } from '../../domain/values.ts';
import type { InstructionOf } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import { errorsWhere, updateOrigins } from '../errors/error-flow.ts';
import type { Frame, Interpreter } from '../interpreter.ts';

/**
 * Records `site` as the place of the default for each error whose last test was false and has no default yet.
 * `isOwnTest` says whether a test belongs to the classifier that supplies `value`.
 */
function noteDefault(state: State, value: Value, site: Site, isOwnTest: (test: Site) => boolean): void {
  // A default is a value such as `'abortable'` or an imported constant, and stands in the user's code.
  if (isNullish(value) || (value.kind === 'term' && !isImportedConstant(value)) || isModelCode(site.at)) {
    return;
  }
  const isUnmatched = ({ choices }: ErrorOrigin): boolean => {
    const last = choices.findLast(({ side }) => side !== undefined);
    return last?.side === false && !last.fallback && isOwnTest(last.site);
  };
  // Once another transaction has begun, a default concerns that transaction, and not the earlier error.
  const errors = errorsWhere(
    state,
    (error) => !has(error, Status.Restarted) && error.origins.some(isUnmatched),
  );
  updateOrigins(state, errors, (origin) => {
    if (!isUnmatched(origin)) return {};
    const fallback = { site, mask: origin.mask };
    return { choices: origin.choices.map((choice) => (choice.fallback ? choice : { ...choice, fallback })) };
  });
}

/**
 * Whether the running function only computes, and the test was made during its call. For a callback of
 * ts-pattern, such as that of `otherwise`, the tests of the match count too.
 */
function isInClassifier(interpreter: Interpreter, frame: Frame, test: Site): boolean {
  const { fn } = frame.closure;
  if (fn.isAsync || fn.kind === 'module' || interpreter.project.isRelevant(fn)) return false;
  return (
    test.chain.includes(frame.site) ||
    (interpreter.models.isMatcher(frame.site.at) &&
      test.chain.some(({ at }) => interpreter.models.isMatcher(at)))
  );
}

export function noteReturnedDefault(
  interpreter: Interpreter,
  state: State,
  frame: Frame,
  value: Value,
  site: Site,
): void {
  // `return false` is the result of a predicate, whose caller supplies the default.
  if (state.errors.length > 0 && !(value.kind === 'constant' && typeof value.value === 'boolean')) {
    noteDefault(state, value, site, (test) => isInClassifier(interpreter, frame, test));
  }
}

/** Records a default that is the right side of `??` or `||`, a default in a pattern, or one side of `?:`. */
export function noteAlternative(
  interpreter: Interpreter,
  state: State,
  frame: Frame,
  code: InstructionOf<'move'>,
  value: Value,
): void {
  if (state.errors.length === 0 || !code.alternative) return;
  const { at, isFallback } = code.alternative;
  const replacesUndefined = isFallback && state.registers[code.to] === interpreter.values.undefined;
  const expression = frame.site.child(code, code.at);
  noteDefault(
    state,
    value,
    frame.site.beside(at),
    (test) =>
      replacesUndefined ||
      isWithin(test, expression) ||
      (!isFallback && isInClassifier(interpreter, frame, test)),
  );
}
