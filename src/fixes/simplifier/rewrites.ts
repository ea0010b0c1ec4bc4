/* The steps of the simplifier. Each keeps the meaning of the program, and needs only its tree and scopes. */
import { constantOf } from '../../support/syntax/constants.ts';
import { enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.ts';
import {
  isBoolean,
  isEmptyBlock,
  isFunction,
  isHandler,
  isLoop,
  isPrivateMember,
} from '../../support/syntax/node-kinds.ts';
import { discardOf, isChainCall } from '../../support/syntax/promise-chain.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { globalPathOf, usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { removed, replaced, type Edit } from '../editing/change.ts';
import { decided, isTested, withoutItem } from '../editing/dead-branch.ts';
import { alwaysEnds, loopHeadOf, isSinglePass, singlePass } from '../editing/loops.ts';
import { sharesVariables } from '../editing/names.ts';
import { deleted, hoisted, withoutHandler } from '../editing/removal.ts';
import {
  branchBodyOf,
  isRethrow,
  isSameCode,
  isUsing,
  statementListOf,
  onlyExpression,
  ownerEndedBy,
  rangeWithComments,
  removedWithLine,
  siblingBefore,
  siblingsAfter,
} from '../editing/statements.ts';
import { attemptOf, errorOf } from '../preconditions/handlers.ts';
import { foldFlag, inlineCounter } from './constants.ts';
import type { Rewrite } from './rewrite.ts';
import { removeCase, removeSwitch, switchToIf } from './switches.ts';

/** Decides a constant condition, such as `attempt > 1` once the counter no longer counts. */
const foldConstant: Rewrite = (source, node, { isPure }) => {
  if (isBoolean(node)) return decided(source, node, node.value, isPure)?.change;
  const value = node.type === T.BinaryExpression && isTested(node) ? constantOf(source, node) : undefined;
  return typeof value === 'boolean' && [replaced(node.range, String(value))];
};

const removeDeadCode: Rewrite = (source, node) => {
  const before = siblingBefore(node);
  // A function declaration is hoisted, so earlier code may call it.
  return before && alwaysLeaves(before) && !isFunction(node) && [deleted(source, node)];
};

/** Removes a test whose sides do the same. */
const mergeBranches: Rewrite = (source, node, { isPure }) => {
  if (node.type === T.ConditionalExpression) {
    return (
      isSameCode(source, [node.consequent], [node.alternate]) &&
      isPure(node.test) && [hoisted(source, node, node.alternate)]
    );
  }
  if (node.type !== T.IfStatement || !isPure(node.test)) return undefined;
  const { consequent, alternate } = node;
  if (alternate && isEmptyBlock(alternate)) return [deleted(source, alternate)];
  if (alternate) {
    return (
      isSameCode(source, branchBodyOf(consequent), branchBodyOf(alternate)) && [
        hoisted(source, node, alternate),
      ]
    );
  }
  // `if (error.retriable) throw error; throw error;`
  const isRepeated =
    alwaysLeaves(consequent) && isSameCode(source, branchBodyOf(consequent), siblingsAfter(node));
  return (isRepeated || isEmptyBlock(consequent)) && [deleted(source, node)];
};

/** Removes the exit with which a branch ends, if the same exit follows the `if`. */
const mergeExits: Rewrite = (source, node) => {
  const branch = node.type === T.IfStatement && !node.alternate ? branchBodyOf(node.consequent) : [];
  const exit = branch.at(-1);
  if (!exit || !alwaysLeaves(exit) || sharesVariables(source, branch, [exit])) return undefined;
  const following = siblingsAfter(node);
  // The result of an error-first callback is ignored, so `return done()` is the same as a final `done()`.
  const fn = ownerEndedBy(following[0] ?? node);
  const isCallback = fn && isFunction(fn) && !fn.async && 'arguments' in fn.parent && !isChainCall(fn.parent);
  const forms =
    isCallback && exit.type === T.ReturnStatement && exit.argument ? [exit, exit.argument] : [exit];
  return forms.some((form) => isSameCode(source, [form], following)) && [deleted(source, exit)];
};

/** Removes a handler that only rethrows, or whose `try` is empty. */
const removeHandler: Rewrite = (source, node) => {
  if (!isHandler(node)) return undefined;
  const { body } = node;
  const error = errorOf(node);
  const result = isFunction(node) ? onlyExpression(node) : undefined;
  const rejects =
    result?.type === T.CallExpression &&
    globalPathOf(source, result.callee) === 'Promise.reject' &&
    usesOf(source, error).some((use) => use === result.arguments[0]);
  const rethrows = body.type === T.BlockStatement && isRethrow(body.body, error);
  return (rejects || rethrows || isEmptyBlock(attemptOf(node))) && withoutHandler(source, node);
};

/** Removes a jump to the place where execution goes on anyway. */
const removeJump: Rewrite = (source, node) => {
  if (node.type === T.ReturnStatement) {
    return !node.argument && ownerEndedBy(node) === enclosingFunction(node) && [deleted(source, node)];
  }
  return isJump(node) && !node.label && isSinglePass(ownerEndedBy(node)) && [deleted(source, node)];
};

/** Turns a loop that always ends in its first pass into `do … while (false)`, and that into its body. */
const removeLoop: Rewrite = (source, node, { isPure }) => {
  if (!isLoop(node)) return undefined;
  if (isSinglePass(node)) return !exitsOf([node.body]).some(isJump) && [hoisted(source, node, node.body)];
  if (!alwaysEnds(source, node, node.body)) return undefined;
  // The update of a `for` does not run if its body always leaves.
  const head = loopHeadOf(node).filter(
    (part) => !('update' in node && part === node.update && alwaysLeaves(node.body)),
  );
  return head.every(isPure) && singlePass(source, node);
};

/** Removes a variable that is only assigned. */
const removeStores: Rewrite = (source, node, { isPure }) => {
  if (node.type !== T.VariableDeclarator || isUsing(node.parent)) return undefined;
  const uses = source.getDeclaredVariables(node).flatMap(({ identifiers }) => usesOf(source, identifiers[0]));
  const stores = uses.map((use) => (isWritten(use) && use.parent ? discardOf(use.parent) : undefined));
  if (
    !statementListOf(node.parent) ||
    !stores.every((store) => store !== undefined) ||
    !hasAllUses(source, node)
  ) {
    return undefined;
  }
  // `isSent = await send()` becomes `await send()`.
  const withoutStore = (statement: TSESTree.Node, value: TSESTree.Node | null): Edit | undefined => {
    if (!value || isPure(value)) return deleted(source, statement);
    const isAwaited = value.type === T.AwaitExpression && source.getTokenBefore(value)?.value === '=';
    return isAwaited ? removed([statement.range[0], value.range[0]]) : undefined;
  };

  // In `let isSent, attempt = 0;`, only one declarator goes.
  const fromList = withoutItem(node.parent.declarations, node)?.change;
  // Such a declarator goes with its value. The value of a single one is left to `withoutStore`.
  if (!isPure(fromList ? node : node.id)) return undefined;
  const edits = [
    ...(fromList ?? [withoutStore(node.parent, node.init)]),
    ...stores.map((store, index) => {
      const assignment = uses[index]?.parent;
      return withoutStore(store, assignment?.type === T.AssignmentExpression ? assignment.right : null);
    }),
  ];
  return edits.every((edit) => edit !== undefined) && edits;
};

/** Whether a draft has all uses of a variable. A draft that is only its declaration omits the other code. */
const hasAllUses = ({ ast }: Source, { parent }: TSESTree.VariableDeclarator): boolean =>
  parent.parent !== ast || ast.body.length > 1;

/** The first version of ECMAScript that allows `catch {`. */
const OPTIONAL_CATCH_BINDING = 2019;

/** `catch (error) {` becomes `catch {` if nothing uses the error. */
const removeBinding: Rewrite = (source, node, { target: { syntax, isTyped } }) => {
  if (node.type !== T.CatchClause || node.param?.type !== T.Identifier) return undefined;
  const isAllowed = syntax >= OPTIONAL_CATCH_BINDING || isTyped;
  if (!isAllowed || usesOf(source, node.param).length > 0) return undefined;
  return [replaced([node.range[0] + 'catch'.length, node.body.range[0]], ' ')];
};

/** Removes a private method or constant that nothing uses. */
const removeMember: Rewrite = (source, node) => {
  if (node.type !== T.MethodDefinition && node.type !== T.PropertyDefinition) return undefined;
  const { key, value, parent } = node;
  if (!isPrivateMember(node) || !value || !(isFunction(value) || value.type === T.Literal)) return undefined;
  const isUsed = nodesIn(source, parent).some((other) => {
    // A decorator may register the member, which counts as a use.
    if (other.type === T.Decorator) return other.parent === node;
    return other !== key && other.type === key.type && isSameCode(source, [other], [key]);
  });
  return !isUsed && [removedWithLine(source, rangeWithComments(source, node))];
};

/** A callback of a promise needs no `async` without an `await`. */
const removeAsync: Rewrite = (source, node) =>
  isFunction(node) &&
  node.async &&
  isChainCall(node.parent) &&
  !source.getTokens(node).some(({ value }) => value === 'await') && [
    removedWithLine(source, [node.range[0], node.range[0] + 'async'.length]),
  ];

/** The rewrites that an autofix may use. */
export const DELETIONS = [
  foldConstant,
  foldFlag,
  removeDeadCode,
  mergeBranches,
  mergeExits,
  removeCase,
  removeSwitch,
  removeHandler,
  removeJump,
  removeLoop,
  removeStores,
  removeBinding,
  removeMember,
  removeAsync,
];

export const REWRITES = [...DELETIONS, inlineCounter, switchToIf];
