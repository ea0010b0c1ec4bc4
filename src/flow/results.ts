import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { enclosingFunction, memberName, spelledPath, staticName, wrapped } from '../model/syntax.js';
import {
  type Value,
  errorsIn,
  list,
  nil,
  promise,
  undefinedValue,
  union,
  type PromiseValue,
} from '../model/value.js';
import { received } from './handlers.js';
import type { Interpreter } from './interpreter.js';
import { type Outcome, valued } from './outcome.js';
import { settledByHand } from './promises.js';
import { contains } from './sites.js';
import type { State } from './state.js';
import { lend } from './statements.js';

/** What a library gives in a promise's place: a promise that is never rejected, of a pair of the error and the value. */
export function paired(
  it: Interpreter,
  state: State,
  given: Value,
  first: 'error' | 'value',
  node: TSESTree.Node,
): Outcome {
  const value = settledByHand(state, given);
  const pair = (error: Value, result: Value): Value =>
    list(first === 'error' ? [error, result] : [result, error], false);
  if (value.kind !== 'promise') return valued(state, promise(true, pair(nil(null), value)));
  const { fulfilled, value: inner, owes } = flat(value);
  if (fulfilled) return valued(state, promise(true, pair(nil(null), inner), owes));
  const { state: after, value: error } = received(it, state, inner, node);
  // Whoever gets the pair has the error in hand.
  return valued(errorsIn(error).reduce(lend, after), promise(true, pair(error, undefinedValue), owes));
}

/** What a promise comes to: a promise that is fulfilled with another one becomes what that one does. */
const flat = ({ fulfilled, value, owes }: PromiseValue): PromiseValue =>
  fulfilled && value.kind === 'promise'
    ? promise(value.fulfilled, value.value, union(owes, value.owes))
    : promise(fulfilled, value, owes);

/** How results say what became of an attempt. */
const OUTCOME =
  /^(ok|success|succeeded|successful|failed|failure|error|err|errors|isOk|isErr|isError|isSuccess|isFailure|isLeft|isRight|match|fold|mapErr|mapLeft|orElse|unwrapOr|getOrElse)$/;

/** How many results are searched for one that has failed. */
const SEARCH = /^(find|findIndex|some|every|filter)$/;

/**
 * Whether whoever waits for a call asks what it gives how it went, and so takes it for one that gives its errors instead of throwing
 * them: `const [error] = await to(...)`, `const { ok } = await attempt(...)`, `(await attempt(...)).error`.
 */
export function asksHowItWent(it: Interpreter, call: TSESTree.Node): boolean {
  const { parent } = wrapped(call);
  if (parent?.type === T.AwaitExpression) return isAsked(it, parent);
  // One of many: `await Promise.all(rows.map((row) => to(...)))`.
  const fn = parent?.type === T.ReturnStatement ? enclosingFunction(parent) : parent;
  const many = fn?.type === T.ArrowFunctionExpression ? fn.parent : parent;
  const all = many?.parent;
  return (
    all?.type === T.CallExpression &&
    spelledPath(all.callee).join() === 'Promise,all' &&
    asksHowItWent(it, all)
  );
}

/** Whether a result is tested, or taken apart as an outcome, where it stands or under the name that it gets there. */
function isAsked(it: Interpreter, result: TSESTree.Node, isNamed = false): boolean {
  const node = wrapped(result);
  const { parent } = node;
  if (it.origins.index.conditions.some((test) => contains(test, node))) return true;
  if (parent?.type === T.MemberExpression)
    return [OUTCOME, SEARCH].some((names) => names.test(memberName(parent) ?? ''));
  const target =
    parent?.type === T.VariableDeclarator
      ? parent.id
      : parent?.type === T.AssignmentExpression
        ? parent.left
        : undefined;
  if (target?.type === T.ArrayPattern) return true;
  if (target?.type === T.ObjectPattern)
    return target.properties.some(
      (p) => p.type === T.Property && OUTCOME.test(staticName(p.key, p.computed) ?? ''),
    );
  const uses = target && !isNamed ? it.origins.bindings.variableOf(target)?.references : undefined;
  return uses?.some((use) => use.isRead() && isAsked(it, use.identifier, true)) === true;
}
