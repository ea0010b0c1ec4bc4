/* Removes a second send or abort from a handler, and replaces it with what would happen if it failed too. */
import { contains, enclosingCatch, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf } from '../../support/syntax/exits.ts';
import { declaredFunction } from '../../support/syntax/function-references.ts';
import { isFunction, isHandler, type Handler } from '../../support/syntax/node-kinds.ts';
import {
  discardOf,
  isChainCall,
  nextInChain,
  rejectionHandlerOf,
} from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { assigneeOf, isCalled, isWritten } from '../../support/syntax/usage.ts';
import { globalPathOf, isParameter, usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext } from '../candidate.ts';
import { mayLogAbortError } from '../editing/abort-guard.ts';
import { replaced, type Edit } from '../editing/change.ts';
import { limitsIn } from '../editing/counters.ts';
import { isTested } from '../editing/dead-branch.ts';
import { layoutOf } from '../editing/layout.ts';
import { namedErrorOf, substituted } from '../editing/names.ts';
import { inlined } from '../editing/inlined.ts';
import { deleted, hoisted } from '../editing/removal.ts';
import {
  awaitingStatement,
  enclosingStatement,
  isSameCode,
  onlyExpression,
  statementsBefore,
  type StatementList,
} from '../editing/statements.ts';
import { directOperationsAt, localCallee, operationsIn } from '../calls.ts';
import { doesOnly, mayDo, onlyRecords, PASSIVE } from '../effects.ts';
import { hasOtherFailures } from '../preconditions/failures.ts';
import { alwaysThrows, attemptOf, errorOf, errorStyleOf } from '../preconditions/handlers.ts';
import { forced, forcedGuard, prefersForcedGuard } from './forced-test.ts';
import { canForce, isLocal } from './forcible-tests.ts';
import type { Repair } from './repair.ts';
import { canThrow } from './repair-safety.ts';

/**
 * Whether the body of the second call's error handler, which only logs, would add nothing.
 *
 * @param body - Undefined for a handler such as `console.error`.
 */
function addsNothing(context: FixContext, body: TSESTree.Node | undefined, before: StatementList): boolean {
  const isLogged = before.some((statement) => onlyRecords(context, statement));
  if (!body) return isLogged;
  const callsNothing = !nodesIn(context.sourceCode, body).some(isCalled);
  return callsNothing || (isLogged && doesOnly(context, body, 'log'));
}

/**
 * Replaces the second call with the body of its own error handler, which now gets the first error. If that
 * handler would only log the error again, both are removed.
 *
 *   catch (error) { await tx.abort().catch((again) => alert(again)); } // before
 *   catch (error) { await alert(error); }                              // after
 *
 * @param first - The handler of the first call, whose error is called `name`.
 * @param code - The second call, with its `try`, its `.catch()` or its callback.
 * @param second - The handler of the second call.
 */
function replacedByHandler(
  context: FixContext,
  first: Handler,
  code: TSESTree.Node,
  second: TSESTree.Node,
  name: string,
): Edit | undefined {
  const { sourceCode, target } = context;
  const statement = code.type === T.TryStatement ? code : (discardOf(code) ?? awaitingStatement(code));
  const body = isHandler(second) ? second.body : undefined;
  const onlyLogs = body
    ? doesOnly(context, body, ...PASSIVE) && exitsOf([body]).length === 0
    : globalPathOf(sourceCode, second)?.startsWith('console.');
  const isNeedless = onlyLogs && addsNothing(context, body, statementsBefore(code, first.range[0]));
  // Delete the whole statement, unless its result is returned or other code waits for its callback.
  if (
    isNeedless &&
    errorStyleOf(context) !== 'callback' &&
    statement &&
    statement.type !== T.ReturnStatement
  ) {
    return deleted(sourceCode, statement);
  }

  // A log needs no `await`, so that goes too.
  const place = onlyLogs && code.parent?.type === T.AwaitExpression ? code.parent : code;
  if (!isHandler(second)) return replaced(place.range, second.range, `(${name})`);
  const uses = usesOf(sourceCode, errorOf(second));
  // In TypeScript the error of a `catch` is `unknown`, so `error.message` would not compile.
  const isUnknownType = target.isTyped && first.type === T.CatchClause;
  if (isUnknownType && uses.some(({ parent }) => parent?.type === T.MemberExpression)) return undefined;

  // The second call is taken to have failed, so its `if (error)` is true.
  const edits = uses.map((use) => (isTested(use) ? forced(use, true) : substituted(use, name)));
  return isFunction(second)
    ? inlined(sourceCode, place, second, edits)
    : hoisted(sourceCode, code, second.body, edits);
}

/**
 * How the second call handles its own error:
 *
 * - undefined: it has no `try`, `.catch()` or callback of its own.
 * - `[construct, handler]`: it has one, whose handler can take the place of the whole construct.
 * - `[construct, undefined]`: it has one that does more, such as a `try` with a `finally`.
 */
function ownHandlingOf(
  context: FixContext,
  handler: Handler,
  call: TSESTree.CallExpression,
): readonly [TSESTree.Node, TSESTree.Node | null | undefined] | undefined {
  if (errorStyleOf(context) === 'callback' && isFunction(handler) && !isChainCall(handler.parent)) {
    const last = call.arguments.at(-1);
    const isCallback =
      last && (declaredFunction(context.sourceCode, last) ?? isParameter(context.sourceCode, last));
    // A helper may call back with other arguments than the client does.
    return [call, isCallback && directOperationsAt(context, call).size > 0 ? last : undefined];
  }
  const next = nextInChain(call);
  if (next) return [next, nextInChain(next) ? undefined : rejectionHandlerOf(next)];
  const attempt = enclosingTry(call);
  if (!attempt || !contains(handler, attempt)) return undefined;
  // The second `try` can go if the call is directly in its block, after at most logs, waits and aborts.
  const isAlone =
    !attempt.finalizer &&
    statementsBefore(call, attempt.range[0]).every((statement) =>
      doesOnly(context, statement, 'log', 'sleep', 'compute', 'abort'),
    );
  return [
    attempt,
    isAlone && enclosingStatement(call)?.parent === attempt.block ? attempt.handler : undefined,
  ];
}

/** Replaces a call with `throw error`, or with `Promise.reject(error)` where its promise is used. */
function thrown(context: FixContext, call: TSESTree.Node, name: string): Edit | undefined {
  const value = call.parent?.type === T.AwaitExpression ? call.parent : call;
  // `throw` is a statement, so it must replace a whole one: `await send();`, `const result = await send();`,
  // or `send();` with a synchronous client.
  const stored = value !== call && assigneeOf(call)?.parent?.parent;
  const statement = awaitingStatement(call) ?? (errorStyleOf(context) === 'sync' ? discardOf(call) : stored);
  if (statement) return replaced(statement.range, `throw ${name}${layoutOf(context.sourceCode).semicolon}`);
  return discardOf(call) ? undefined : replaced(value.range, `Promise.reject(${name})`);
}

/** The abort and the chain of `sleep(100).then(() => tx.abort())`, given either. Any other call is both. */
function callAndChainOf(
  context: FixContext,
  node: TSESTree.CallExpression,
): readonly [call: TSESTree.CallExpression, chain: TSESTree.CallExpression] {
  for (const chain of [node, enclosingFunction(node)?.parent]) {
    if (chain?.type !== T.CallExpression || chain.arguments.length !== 1) continue;
    const [method, [callback]] = [calledMethod(chain), chain.arguments];
    const call = callback && isFunction(callback) ? onlyExpression(callback) : undefined;
    if (
      method?.name === 'then' &&
      call?.type === T.CallExpression &&
      [call, chain].includes(node) &&
      doesOnly(context, method.receiver, 'sleep')
    ) {
      return [call, chain];
    }
  }
  return [node, node];
}

/** The call in some code that runs the function of a handler again. It may be in a timer. */
const recursionIn = (
  context: FixContext,
  handler: Handler,
  code: TSESTree.Node,
): TSESTree.CallExpression | undefined =>
  nodesIn(context.sourceCode, code)
    .filter((node) => node.type === T.CallExpression)
    .find((call) => contains(localCallee(context, call) ?? call.callee, handler));

/** The tests that limit a recursive retry, each with its value in the last attempt. */
function limitsOfRecursion(
  { sourceCode }: FixContext,
  handler: Handler,
  recursion: TSESTree.CallExpression,
): [TSESTree.Node, boolean][] {
  const updates = nodesIn(sourceCode, handler).flatMap((node) =>
    isWritten(node) && isLocal(sourceCode, node) ? (node.parent ?? []) : [],
  );
  return [...limitsIn(sourceCode, [handler], [...recursion.arguments, ...updates])];
}

/** Whether a call is the operation itself, or calls the same function as the attempt. Another may do more. */
const repeatsSameCall = (
  context: FixContext,
  attempt: TSESTree.Node,
  call: TSESTree.CallExpression,
): boolean =>
  directOperationsAt(context, call).size > 0 ||
  nodesIn(context.sourceCode, attempt).some(
    (node) => isCalled(node) && isSameCode(context.sourceCode, [node], [call.callee]),
  );

/** Whether the second abort also cleans up after the errors of other calls. */
const servesOtherErrors = (context: FixContext, attempt: TSESTree.Node): boolean =>
  context.finding.operation === 'abort' &&
  (operationsIn(context, attempt).some((operation) => operation !== 'abort') ||
    hasOtherFailures(context, attempt));

/** Whether an argument changes a property or an outer variable, or records a metric. That would be lost. */
const hasArgumentWithEffect = (context: FixContext, call: TSESTree.CallExpression): boolean =>
  call.arguments.some((argument) => !isFunction(argument) && mayDo(context, argument, 'write', 'record'));

/** Replaces the second call with what would happen if it failed too. */
function asFailure(
  context: FixContext,
  handler: Handler,
  call: TSESTree.CallExpression,
  errorName: string,
): Edit | undefined {
  const [code, second] = ownHandlingOf(context, handler, call) ?? [];
  if (code) return second ? replacedByHandler(context, handler, code, second, errorName) : undefined;
  // A `throw` fails the attempt only directly in a `catch` or a `.catch()`, not in a timer or other callback.
  const isInline =
    enclosingFunction(call) === enclosingFunction(handler.body) &&
    (!isFunction(handler) || isChainCall(handler.parent));
  return isInline ? thrown(context, call, errorName) : undefined;
}

/** If the first abort's failure is already logged, the second abort can simply be deleted. */
function withoutLoggedAbort(context: FixContext, handler: Handler, call: TSESTree.CallExpression): Repair[] {
  const statement = awaitingStatement(call);
  const isLogged = statementsBefore(call, handler.range[0]).some((node) => onlyRecords(context, node));
  if (context.finding.operation !== 'abort' || !isLogged || !statement || canThrow(handler)) return [];
  if (!mayLogAbortError(context)) return [];
  return [{ between: [handler], change: [deleted(context.sourceCode, statement)] }];
}

/** Whether a handler is inside a `catch` that rethrows. A throw there would replace the original error. */
function isInCleanUp(handler: Handler): boolean {
  const outer = enclosingCatch(handler.parent);
  return outer !== undefined && alwaysThrows(outer.body);
}

/**
 * The repairs for `repetition`, a call in a handler that repeats the failed operation, best first. For
 * `catch (error) { if (isTimeout(error)) await tx.send(record); else throw error; }` there are two kinds:
 *
 * - `failures` act as if the second call had failed too: it becomes `throw error`.
 * - `guards` make the test before it constant, so that a timeout is handled like the other errors.
 *
 * For an abort whose failure is already logged, `deletions` only remove the second abort.
 */
export function withoutSecondCall(
  context: FixContext,
  handler: Handler,
  repetition: TSESTree.CallExpression,
): Repair[] {
  const [repeated, call] = callAndChainOf(context, repetition);
  const attempt = attemptOf(handler);
  // `between` is the code that ran between the two attempts, which the simplifier may then remove.
  const base = { between: [handler], autofix: { is: 'remove-repeat', attempt } } as const;
  const recursion = recursionIn(context, handler, call);
  const limits = recursion ? limitsOfRecursion(context, handler, recursion) : [];
  if (!limits.every(([test]) => canForce(context, test))) return [];
  // A recursion with a limit is made to give up in its first attempt.
  if (limits.length > 0) return [{ ...base, change: limits.map(([test, value]) => forced(test, value)) }];

  const error = namedErrorOf(context.sourceCode, handler);
  if (!error || hasArgumentWithEffect(context, repeated) || servesOtherErrors(context, attempt)) return [];
  if (!recursion && !repeatsSameCall(context, attempt, repeated)) return [];

  const hasOwnHandler = ownHandlingOf(context, handler, call) !== undefined;
  const edit = asFailure(context, handler, call, error.name);
  // An endless recursion in a handler without a `throw` never failed, so the repair adds a rejection there.
  const raisesAt = recursion && !hasOwnHandler && !canThrow(handler) ? handler.parent : undefined;
  const failures: Repair[] = edit ? [{ ...base, change: [...error.binding, edit], raisesAt }] : [];
  const guards = forcedGuard(context, handler, call);
  const deletions = hasOwnHandler ? [] : withoutLoggedAbort(context, handler, call);
  // If the handler already throws for other errors, a timeout should take that same branch.
  const prefersGuards = !hasOwnHandler && prefersForcedGuard(guards, handler);
  const repairs = prefersGuards ? [...guards, ...failures] : [...failures, ...guards];
  // During a clean-up, the other repairs would throw the abort's error in place of the original one.
  if (deletions.length > 0 && isInCleanUp(handler)) return [...deletions, ...repairs.map(asSuggestion)];

  // An autofix needs a second call that could be replaced by its failure, whichever repair is preferred.
  // Without a limit, a recursion never passed the error on, so its repair changes what callers see.
  const mayBeAutofix = edit !== undefined && !recursion;
  const [preferred, ...alternatives] = repairs;
  if (!preferred) return deletions;
  return [
    mayBeAutofix ? preferred : asSuggestion(preferred),
    ...deletions,
    ...alternatives.map(asSuggestion),
  ];
}

const asSuggestion = (repair: Repair): Repair => ({ ...repair, autofix: undefined });
