import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import type { Interpreter } from '../flow/interpreter.js';
import { contains } from '../flow/sites.js';
import { oncePer } from '../memo.js';
import { someNode } from '../model/bindings.js';
import {
  childrenOf,
  enclosingClass,
  isFunction,
  memberName,
  unwrapped,
  type FunctionNode,
  spelledPath,
  isAwaited,
} from '../model/syntax.js';
import { isRecorder, isPause } from '../model/sinks.js';
import type { Operation } from '../taxonomy/index.js';
import type { Situation } from './candidate.js';
import { exitsOf, isProcessExit } from './leaving.js';
import { enclosingCatch, type StatementList } from './statements.js';

/** The operations that a call does by itself, as far as the analysis has seen. */
export const operationsAt = ({ analysis }: Situation, call: TSESTree.Node): ReadonlySet<Operation> =>
  operationsByCall(analysis.interpreter).get(call) ?? NONE;

const NONE: ReadonlySet<Operation> = new Set();

const operationsByCall = oncePer(({ sources }: Interpreter) => {
  const byCall = new Map<TSESTree.Node, Set<Operation>>();
  for (const { node, table } of sources)
    if (table) byCall.set(node, (byCall.get(node) ?? new Set<Operation>()).add(table.operation));
  return byCall;
});

/** Calls that compute something and do nothing else. */
const PURE =
  /^(String|Number|Boolean|BigInt|Error|TypeError|RangeError|AggregateError|Date|toString|toISOString|toUTCString|stringify|parse|join|map|filter|slice|keys|values|entries|now|trim|concat|includes|has|get|at|isArray|padStart|padEnd|toFixed|startsWith|endsWith|toLowerCase|toUpperCase|some|every|find|findBy|Set|Map|format|inspect|assign|fromEntries|min|max|round|floor|ceil|isGenericError|isMultipleErrors|isError|uptime|hrtime)$/;

/** What a recorder has to be told on every way, since it ends what was begun: a span, a count of work under way. */
const CLOSING = /^(end|finish|dec|decrement|flush|close|rollback)$/;

/** Whether a call is one of those, and not its namesake: `await http.get(url)`, `Object.assign(state, ...)`, `rows.map(release)`. */
function onlyComputes(call: TSESTree.CallExpression, name: string): boolean {
  if (!PURE.test(name) || isAwaited(call) || call.parent.type === T.ExpressionStatement) return false;
  const [first] = call.arguments;
  return name !== 'assign' || first?.type === T.ObjectExpression || first?.type === T.NewExpression;
}

/**
 * Whether a piece of code does something out of view that can fail, beside the call of the finding: what is done with that call's errors is
 * done with those, too, and may be right for them. So is one that parses a text.
 */
export function doesOtherWork(
  { finding, analysis: { origins }, sourceCode }: Situation,
  code: TSESTree.Node,
): boolean {
  return someNode(code, sourceCode.visitorKeys, (node) => {
    if (node.type !== T.CallExpression || contains(node, finding.call)) return false;
    const path = spelledPath(node.callee);
    if (isParsing(node)) return true;
    const isListed =
      node.parent.type === T.ArrayExpression ||
      (node.parent.type === T.CallExpression &&
        spelledPath(node.parent.callee).at(-1) === 'push' &&
        node.parent === code);
    const isWaitedFor = isAwaited(node) || (isListed && !contains(finding.call, node));
    // A function that the code itself is given is the work in question.
    const isGiven = origins.bindings.variableOf(node.callee)?.scope.block === code;
    return (
      isWaitedFor &&
      !isGiven &&
      origins.valueOf(node.callee).kind === 'unknown' &&
      !origins.relevance.names.has(path.findLast((name) => !/^(then|catch|finally)$/.test(name)) ?? '') &&
      !isPause(path.at(-1) ?? '') &&
      !isRecorder(path, origins.settings)
    );
  });
}

/**
 * Whether a piece of code parses a text or throws an error of its own, by itself or in functions of the file that do nothing with a
 * transaction. A handler that only writes that down skips a bad record, which would come again for ever if its error were thrown on.
 */
export function refusesInput(situation: Situation, code: TSESTree.Node, depth = DEEPEST): boolean {
  const { functions } = situation.analysis.origins.relevance;
  return someNode(code, situation.sourceCode.visitorKeys, (node) => {
    // What a handler inside throws, it has caught.
    if (node.type === T.ThrowStatement)
      return !contains(code, enclosingCatch(node) ?? situation.sourceCode.ast);
    if (isParsing(node)) return true;
    const own = node.type === T.CallExpression && depth > 0 ? ownFunction(situation, node.callee) : undefined;
    return own !== undefined && !functions.has(own) && refusesInput(situation, own, depth - 1);
  });
}

/** Whether some code has a function out of view make something of its input, which may refuse that: `const order = toOrder(record)`. */
export const convertsInput = (
  { sourceCode, analysis: { origins } }: Situation,
  code: TSESTree.Node,
): boolean =>
  someNode(
    code,
    sourceCode.visitorKeys,
    (node) =>
      node.type === T.CallExpression &&
      node.callee.type === T.Identifier &&
      node.arguments.length > 0 &&
      origins.valueOf(node.callee).kind === 'unknown' &&
      !origins.relevance.names.has(node.callee.name) &&
      !isRecorder([node.callee.name], origins.settings),
  );

/** Whether a node makes something of a text or of bytes, and so fails for those that are not as they should be. */
export const isParsing = (node: TSESTree.Node): boolean =>
  node.type === T.CallExpression &&
  /^(parse|decode|deserialize)$/.test(spelledPath(node.callee).at(-1) ?? '');

/**
 * Whether some code of a handler that not all errors come to may be done for all: it is quiet, and throws on what was caught.
 *
 * @param name - The name of the error.
 */
export const suitsEveryError = (situation: Situation, code: StatementList, name: string): boolean =>
  code.every((statement) => isQuiet(situation, statement)) &&
  exitsOf(code).every(
    (exit) =>
      exit.type === T.ThrowStatement && exit.argument.type === T.Identifier && exit.argument.name === name,
  );

/** Whether a condition asks for nothing but what an error is, and so not for how many tries there were. */
export function sortsErrors({ sourceCode, analysis }: Situation, test: TSESTree.Node, name: string): boolean {
  const asks = (part: TSESTree.Node): boolean => {
    const node = analysis.origins.bindings.spelledOut(part);
    return node.type === T.LogicalExpression
      ? asks(node.left) && asks(node.right)
      : someNode(node, sourceCode.visitorKeys, (at) => at.type === T.Identifier && at.name === name);
  };
  return asks(test);
}

/** How deep calls of the file's own functions are followed. */
const DEEPEST = 3;

/**
 * Whether a piece of code does nothing but abort the transaction, write down, compute and throw: whatever its errors, nothing but
 * the transaction and a log knows that it ran. Functions that it calls are looked into; code that cannot be seen into does more.
 */
export function isQuiet(
  situation: Situation,
  node: TSESTree.Node,
  allowed: ReadonlySet<Operation> = ABORT,
  depth = DEEPEST,
): boolean {
  const { sourceCode } = situation;
  const quiet = (at: TSESTree.Node): boolean => isQuiet(situation, at, allowed, depth);
  const children = (): boolean => childrenOf(node, sourceCode.visitorKeys).every(quiet);
  switch (node.type) {
    case T.FunctionDeclaration:
    case T.ClassDeclaration:
    case T.ClassExpression:
    case T.YieldExpression:
    case T.ImportExpression:
    case T.TaggedTemplateExpression:
    case T.ForOfStatement:
    case T.ForInStatement:
    case T.ForStatement:
    case T.WhileStatement:
    case T.DoWhileStatement:
    case T.WithStatement:
      return false;
    case T.AssignmentExpression:
      return isOwnName(node.left, node) && quiet(node.right);
    case T.UpdateExpression:
      return isOwnName(node.argument, node);
    case T.UnaryExpression:
      return node.operator !== 'delete' && quiet(node.argument);
    case T.NewExpression:
      // An error that is made to be thrown.
      return (
        node.callee.type === T.Identifier &&
        /(Error|Exception|Failed|Failure|^Date|^Set|^Map)$/.test(node.callee.name) &&
        node.arguments.every(quiet)
      );
    case T.CallExpression:
      return isQuietCall(situation, node, allowed, depth);
    default:
      if (node.type.startsWith('TS') && node.type.endsWith('Type')) return true;
      return children();
  }
}

/** The operations that end a transaction. */
export const ENDS: ReadonlySet<Operation> = new Set(['abort', 'commit']);
const ABORT: ReadonlySet<Operation> = new Set(['abort']);

function isQuietCall(
  situation: Situation,
  call: TSESTree.CallExpression,
  allowed: ReadonlySet<Operation>,
  depth: number,
): boolean {
  const quietArguments = (): boolean =>
    call.arguments.every((argument) =>
      isFunction(argument)
        ? isQuiet(situation, argument.body, allowed, depth)
        : isQuiet(situation, argument, allowed, depth),
    );
  const operations = operationsAt(situation, call);
  if (operations.size > 0)
    return [...operations].every((operation) => allowed.has(operation)) && quietArguments();
  if (isProcessExit(call)) return true;
  const path = spelledPath(call.callee);
  const name = path.at(-1) ?? '';
  const callee = unwrapped(call.callee);
  if (isRecorder(path, situation.analysis.origins.settings)) return !CLOSING.test(name) && quietArguments();
  if (onlyComputes(call, name)) return isQuietCallee(situation, callee, allowed, depth) && quietArguments();
  if (callee.type === T.MemberExpression && /^(catch|then|finally)$/.test(memberName(callee) ?? ''))
    return isQuiet(situation, callee.object, allowed, depth) && quietArguments();
  const own = ownFunction(situation, callee);
  if (!own || depth === 0) return false;
  return isQuiet(situation, own.body, allowed, depth - 1) && quietArguments();
}

const isQuietCallee = (
  situation: Situation,
  callee: TSESTree.Node,
  allowed: ReadonlySet<Operation>,
  depth: number,
): boolean => callee.type !== T.MemberExpression || isQuiet(situation, callee.object, allowed, depth);

/** The function of the file that a callee stands for. */
export function ownFunction({ analysis }: Situation, callee: TSESTree.Node): FunctionNode | undefined {
  const { origins } = analysis;
  const value = origins.valueOf(callee);
  if (value.kind === 'function') return value.node;
  if (callee.type !== T.MemberExpression || callee.object.type !== T.ThisExpression) return undefined;
  const name = memberName(callee);
  const owner = enclosingClass(callee);
  return owner && name !== undefined ? origins.classes.methodOf(owner, name)?.node : undefined;
}

/** A name that is declared where it is assigned to: in the same block or one around it, up to the handler. */
function isOwnName(target: TSESTree.Node, at: TSESTree.Node): boolean {
  if (target.type !== T.Identifier) return false;
  for (let node: TSESTree.Node | undefined = at.parent; node; node = node.parent) {
    if (node.type === T.BlockStatement) {
      const declares = node.body.some(
        (statement) =>
          statement.type === T.VariableDeclaration &&
          statement.declarations.some(({ id }) => id.type === T.Identifier && id.name === target.name),
      );
      if (declares) return true;
    }
    if (node.type === T.CatchClause || isFunction(node)) return false;
  }
  return false;
}
