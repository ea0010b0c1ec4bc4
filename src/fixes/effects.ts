/*
 * What a piece of code may do. Every fix asks this before it deletes code, skips it, or runs it for other
 * errors. Only the syntax and the calls that are listed here are known to have no effect. Anything else is
 * `unknown`.
 */
import { loggingPackageOf } from '../analysis/models/loggers.ts';
import { contains, enclosingFunction } from '../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../support/syntax/estree.ts';
import { isProcessExit } from '../support/syntax/exits.ts';
import { importedFrom } from '../support/syntax/imported-from.ts';
import { hasType, TYPESCRIPT_SYNTAX, isFunction, isLoop } from '../support/syntax/node-kinds.ts';
import { parametersOf } from '../support/syntax/parameters.ts';
import { discardOf, rejectionHandlerOf } from '../support/syntax/promise-chain.ts';
import { calledMethod, lastNameOf } from '../support/syntax/static-name.ts';
import { unwrapped, wrapped } from '../support/syntax/unwrapped.ts';
import { isMutated, isAwaited } from '../support/syntax/usage.ts';
import { globalPathOf, resolved, variableOf } from '../support/syntax/variables.ts';
import { childrenOf } from '../support/syntax/walk.ts';
import type { Operation } from '../taxonomy/index.ts';
import { definitionOf, directOperationsAt, functionOf, isPromiseCall, type Code } from './calls.ts';
import type { FixContext, Source } from './candidate.ts';
import { onlyExpression } from './editing/statements.ts';
import { isTrustedLogger } from './loggers.ts';
import { isRemovableBuiltIn } from '../support/built-ins.ts';

export type Effect =
  /** A call of the Kafka client. */
  | Operation
  /** A log line on `console`, or on a logger from a known logging package. */
  | 'log'
  /** Any other logger, a metric or an error reporter. If the context may guess, its name is enough. */
  | 'record'
  /** A call that seems to compute a value, such as `items.map(…)` on a value of unknown type. */
  | 'compute'
  | 'sleep'
  | 'loop'
  /** `process.exit()` */
  | 'exit'
  /** It changes a variable of the function around it. */
  | 'assign'
  /** It changes any other variable, or a property. */
  | 'write'
  | 'unknown';

/**
 * Effects that change neither the program's state nor its result. Such code may be skipped, or run for more
 * errors.
 */
export const PASSIVE: readonly Effect[] = ['log', 'record', 'compute', 'sleep'];

/** Syntax that has no effect of its own. */
const INERT_SYNTAX: ReadonlySet<T> = new Set([
  T.Identifier,
  T.PrivateIdentifier,
  T.Literal,
  T.TemplateLiteral,
  T.TemplateElement,
  T.Property,
  T.SwitchCase,
  T.CatchClause,
  T.VariableDeclarator,
  T.SpreadElement,
  T.RestElement,
  T.ArrayPattern,
  T.AssignmentPattern,
  T.ObjectPattern,
  T.ArrayExpression,
  T.BinaryExpression,
  T.ChainExpression,
  T.ConditionalExpression,
  T.LogicalExpression,
  T.MemberExpression,
  T.ObjectExpression,
  T.SequenceExpression,
  T.ThisExpression,
  T.UnaryExpression,
  T.BlockStatement,
  T.BreakStatement,
  T.ContinueStatement,
  T.EmptyStatement,
  T.ExpressionStatement,
  T.IfStatement,
  T.LabeledStatement,
  T.ReturnStatement,
  T.SwitchStatement,
  T.ThrowStatement,
  T.TryStatement,
  ...TYPESCRIPT_SYNTAX,
]);

/** Methods that only compute when they are called on a string, an array, a collection or an error. */
const PURE_METHODS =
  /^(?:to(?:ISO|UTC)?String|toFixed|to(?:Lower|Upper)Case|trim|pad(?:Start|End)|(?:starts|ends)With|join|map|flatMap|filter|slice|concat|includes|test|some|every|find|findBy|isActive|at|has|get|keys|values|entries)$/;

export const LOG_LEVELS = /^(?:log|trace|debug|verbose|info|warn|error)$/;
const TIMER_PACKAGES = /^(?:(?:node:)?timers\/promises|delay|sleep-promise)$/;

/** Methods of tracers and metrics that end something, and so must run on every path. */
const CLEAN_UP_METHODS = /^(?:end|finish|dec|decrement|flush|close)$/;

/** Code that is being visited: the code in question, or a function that it calls. */
interface Frame extends Code {
  /** The call that has entered the function, and the frame of that call. */
  readonly caller?: {
    readonly fn: TSESTree.Node;
    readonly call: TSESTree.CallExpression;
    readonly frame: Frame;
  };
}

/** The function that an expression stands for, also if it is an argument of an enclosing call. */
function functionAt(context: FixContext, expression: TSESTree.Node, frame: Frame): Frame | undefined {
  const argument = argumentFor(expression, frame);
  if (argument) return functionAt(context, ...argument);
  const found = functionOf(context, { source: frame.source, node: expression });
  // A callback sees the parameters of the function around it.
  const isCallback = found?.source === frame.source && contains(frame.node, found.node);
  return isCallback ? { ...frame, ...found } : found;
}

/** @param asked - The code whose effects are wanted. Its own variables count as local. */
function effectsOfSyntax(asked: Code, node: TSESTree.Node, frame: Frame): Effect[] {
  if (isLoop(node)) return ['loop'];
  switch (node.type) {
    case T.AssignmentExpression:
      return effectsOfWrite(asked, node.left, frame);
    case T.UpdateExpression:
      return effectsOfWrite(asked, node.argument, frame);
    case T.UnaryExpression:
      return node.operator === 'delete' ? ['write'] : [];
    case T.VariableDeclaration:
      return node.kind.includes('using') ? ['unknown'] : [];
    case T.AwaitExpression:
      // `await ready` waits for work that other code has started.
      return 'callee' in unwrapped(node.argument) ? [] : ['unknown'];
    case T.NewExpression:
      return effectsOfNew(frame.source, node);
    default:
      return INERT_SYNTAX.has(node.type) ? [] : ['unknown'];
  }
}

function effectsOfNew(source: Source, node: TSESTree.NewExpression): Effect[] {
  const global = globalPathOf(source, node.callee) ?? '';
  if (isRemovableBuiltIn(global)) return [];
  // The constructor in `throw new PublishError(…)` is taken only to build the error.
  return global === 'Promise' || node.parent.type === T.ThrowStatement ? ['compute'] : ['unknown'];
}

function effectsOfWrite(asked: Code, target: TSESTree.Node, frame: Frame): Effect[] {
  const declaration = variableOf(frame.source, unwrapped(target))?.identifiers[0];
  // No other code sees a variable that the visited code declares.
  if (declaration && contains(frame.node, declaration)) return [];
  const owner = declaration && frame.source === asked.source && enclosingFunction(declaration);
  return owner && owner === enclosingFunction(asked.node) ? ['assign'] : ['write'];
}

/** The effects of a call that is neither an operation nor of a function of the project. */
function effectsOfCall(
  context: FixContext,
  asked: Code,
  call: TSESTree.CallExpression,
  frame: Frame,
): Effect[] {
  const global = globalPathOf(frame.source, call.callee) ?? '';
  if (isRemovableBuiltIn(global) || isPromiseCall(frame.source, call)) return [];
  // `Object.assign({}, …)` changes only a new object.
  if (global === 'Object.assign' && hasType(call.arguments[0], [T.ObjectExpression, T.NewExpression])) {
    return [];
  }
  if (isProcessExit(call)) return ['exit'];
  if (isLogFunction(frame.source, call.callee)) return ['log'];
  if (isRecordingCall(context, call)) return ['record'];

  const method = calledMethod(call);
  if (!method) return ['unknown'];
  const { name, receiver } = method;
  // `errors.push(error)`, after `const errors = []`
  if (isMutated(receiver) && resolved(frame.source, receiver).type === T.ArrayExpression) {
    return effectsOfWrite(asked, receiver, frame);
  }
  // `items.forEach((item) => …)` has the effects of its callback, which the caller visits.
  if (name === 'forEach' && call.arguments.every(isFunction)) return ['compute'];
  if (!PURE_METHODS.test(name)) return ['unknown'];
  // A call that is awaited or whose result is unused, as in `await cache.get(key)`, does more than compute.
  if (isAwaited(call) || discardOf(wrapped(call))) return ['unknown'];
  return isBuiltInValue(context, receiver, frame) ? [] : ['compute'];
}

/** Whether a call goes to a logger, a metric or an error reporter. `span.end()` does not count. */
function isRecordingCall(context: FixContext, call: TSESTree.CallExpression): boolean {
  const callees = context.analysis.calleesAt(call);
  if (callees.length === 0 || callees.some(({ kind }) => kind !== 'logger')) return false;
  return !CLEAN_UP_METHODS.test(calledMethod(call)?.name ?? '') && isTrustedLogger(context, call.callee);
}

/**
 * Whether a value is a literal, a collection, or part of a caught error. The methods of those are the
 * built-in ones.
 */
function isBuiltInValue(context: FixContext, expression: TSESTree.Node, frame: Frame): boolean {
  const argument = argumentFor(expression, frame);
  if (argument) return isBuiltInValue(context, ...argument);
  const { source: file, node } = definitionOf(context, { source: frame.source, node: expression });
  if ('callee' in node) {
    return /^(?:String|Set|Map|Object\.freeze)$/.test(globalPathOf(file, node.callee) ?? '');
  }
  if (node.type === T.LogicalExpression) {
    return [node.left, node.right].every((operand) => isBuiltInValue(context, operand, frame));
  }
  if (node.type === T.MemberExpression) return isCaughtError(node.object, frame);
  return hasType(node, [T.Literal, T.TemplateLiteral, T.ArrayExpression]) || isCaughtError(node, frame);
}

/**
 * The effects of some code, including those of the project's functions that it calls. For a function, the
 * effects of calling it.
 *
 * @param source - The file of the code, if it is not the linted one.
 * @param isIgnored - Selects the parts whose effects are left out.
 */
export function effectsOf(
  context: FixContext,
  code: TSESTree.Node,
  source: Source = context.sourceCode,
  isIgnored?: (node: TSESTree.Node, source: Source) => boolean,
): ReadonlySet<Effect> {
  const asked: Code = { source, node: code };
  const effects = new Set<Effect>();
  const active = new Set<TSESTree.Node>();

  function enter(frame: Frame): void {
    const { node } = frame;
    if (active.has(node)) return;
    active.add(node);
    for (const part of isFunction(node) ? [...node.params, node.body] : [node]) visit(part, frame);
    active.delete(node);
  }

  function visit(node: TSESTree.Node, frame: Frame): void {
    // Defining a function has no effect. Its body counts only where it is called.
    if (isFunction(node) || isIgnored?.(node, frame.source)) return;

    const delay = delayOf(frame.source, node);
    if (delay) {
      effects.add('sleep');
      for (const part of delay) visit(part, frame);
      return;
    }

    if (node.type === T.CallExpression) visitCall(node, frame);
    else for (const effect of effectsOfSyntax(asked, node, frame)) effects.add(effect);
    if (node.type === T.NewExpression) enterCallbacks(node, frame);
    for (const child of childrenOf(node, frame.source.visitorKeys)) visit(child, frame);
  }

  function visitCall(call: TSESTree.CallExpression, frame: Frame): void {
    const operations =
      frame.source === context.sourceCode ? directOperationsAt(context, call) : new Set<Operation>();
    const callee = operations.size > 0 ? undefined : functionAt(context, call.callee, frame);
    if (callee) {
      enter({ ...callee, caller: { fn: callee.node, call, frame } });
      return;
    }
    for (const effect of operations.size > 0 ? operations : effectsOfCall(context, asked, call, frame)) {
      effects.add(effect);
    }
    enterCallbacks(call, frame);
  }

  /** A library may call the functions that it gets. */
  function enterCallbacks(call: TSESTree.CallExpression | TSESTree.NewExpression, frame: Frame): void {
    for (const argument of call.arguments) {
      const callback = functionAt(context, argument, frame);
      if (callback) {
        enter(callback);
      } else if (argument === rejectionHandlerOf(call)) {
        effects.add(isLogFunction(frame.source, argument) ? 'log' : 'unknown');
      }
    }
  }

  enter(asked);
  return effects;
}

/** Whether code has no other effects than the allowed ones. */
export const doesOnly = (context: FixContext, code: TSESTree.Node, ...allowed: readonly Effect[]): boolean =>
  [...effectsOf(context, code)].every((effect) => allowed.includes(effect));

/** Whether code has one of some effects. */
export const mayDo = (context: FixContext, code: TSESTree.Node, ...some: readonly Effect[]): boolean =>
  [...effectsOf(context, code)].some((effect) => some.includes(effect));

/** Whether a call or a statement logs, or records a metric or an error, and does nothing else. */
export const onlyRecords = (context: FixContext, code: TSESTree.Node): boolean =>
  (code.type === T.CallExpression || code.type === T.ExpressionStatement) &&
  mayDo(context, code, 'log', 'record') &&
  doesOnly(context, code, 'log', 'record', 'compute');

/** The argument that a parameter of an entered function stands for. */
function argumentFor(name: TSESTree.Node, { source, caller }: Frame): [TSESTree.Node, Frame] | undefined {
  const [definition] = variableOf(source, unwrapped(name))?.defs ?? [];
  if (!caller || !definition || !isFunction(definition.node)) return undefined;
  const position = parametersOf(definition.node).findIndex((parameter) => parameter === definition.name);
  const argument = definition.node === caller.fn ? caller.call.arguments[position] : undefined;
  return argument && [argument, caller.frame];
}

function isCaughtError(expression: TSESTree.Node, frame: Frame): boolean {
  const argument = argumentFor(expression, frame);
  if (argument) return isCaughtError(...argument);
  const node = unwrapped(expression);
  if (node.type === T.MemberExpression) return isCaughtError(node.object, frame);
  const owner = variableOf(frame.source, node)?.defs[0]?.node;
  return owner !== undefined && (owner.type === T.CatchClause || rejectionHandlerOf(owner.parent) === owner);
}

/** Whether an expression is `console.warn`, or a log function from a known package. */
function isLogFunction(source: Source, expression: TSESTree.Node): boolean {
  const node = unwrapped(expression);
  const use = loggingPackageOf(importedFrom(source, node))?.use;
  if (node.type === T.Identifier) return use === 'function';
  if (node.type !== T.MemberExpression || node.computed || !LOG_LEVELS.test(node.property.name)) return false;
  return globalPathOf(source, node.object) === 'console' || use === 'methods';
}

/**
 * The expressions that give the delay of a sleep: `new Promise((resolve) => setTimeout(resolve, delay))`, or
 * a call into a timer package.
 */
function delayOf(source: Source, node: TSESTree.Node): readonly TSESTree.Node[] | undefined {
  if (node.type === T.CallExpression) {
    return TIMER_PACKAGES.test(importedFrom(source, node.callee) ?? '') && !isPromiseCall(source, node)
      ? node.arguments
      : undefined;
  }
  if (node.type !== T.NewExpression || globalPathOf(source, node.callee) !== 'Promise') return undefined;
  const [executor] = node.arguments;
  if (!executor || !isFunction(executor)) return undefined;

  const timer = onlyExpression(executor);
  if (timer?.type !== T.CallExpression || globalPathOf(source, timer.callee) !== 'setTimeout') {
    return undefined;
  }
  const [resolve] = executor.params;
  const [callback, ...rest] = timer.arguments;
  return resolve && callback?.type === T.Identifier && callback.name === lastNameOf(resolve)
    ? rest
    : undefined;
}

export const isSleep = (source: Source, node: TSESTree.Node): boolean => delayOf(source, node) !== undefined;
