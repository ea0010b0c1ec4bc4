/* What would follow if a handler rethrew its error. The answers change only the advice of a finding. */
import { contains, enclosingLoop, enclosingTry } from '../../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.ts';
import {
  chainEnd,
  discardOf,
  nextInChain,
  rejectionHandlerOf,
} from '../../../support/syntax/promise-chain.ts';
import { lastNameOf } from '../../../support/syntax/static-name.ts';
import type { CheckReport } from '../../checks/check.ts';
import { divergence, userSite } from '../../checks/queries/report-sites.ts';
import { encloses, entrySiteOf, type Site } from '../../domain/sites.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Finding, ReceiptOfFinding } from '../../result.ts';
import type { Run } from '../runs/run-checks.ts';

type Nodes = ReadonlyMap<Location, TSESTree.Node>;

/** The handler in the same function that gets the error of a call, or the one that a catch clause throws. */
function handlerOf(node: TSESTree.Node): TSESTree.Node | undefined {
  const next = nextInChain(node);
  if (next) return rejectionHandlerOf(next) ?? handlerOf(next);
  const tryStatement = discardOf(node) ? undefined : enclosingTry(node); // no `try` sees a dropped promise
  return tryStatement && (tryStatement.handler ?? handlerOf(tryStatement));
}

/** What the callback of `promise.catch(callback)` throws comes out of that call. */
const throwerAt = (node: TSESTree.Node): TSESTree.Node =>
  node.parent && rejectionHandlerOf(node.parent) === node ? node.parent : node;

/** Whether nothing would catch what a handler throws, as in `setInterval(() => flush().catch(handler))`. */
function isUncaught(handler: Site, nodes: Nodes, { fireAndForget }: Run): boolean {
  for (const { at } of handler.chain.toReversed()) {
    const node = nodes.get(at);
    if (!node) continue;
    const thrower = throwerAt(node);
    if (handlerOf(thrower)) return false;
    if (rejectionHandlerOf(thrower) && discardOf(chainEnd(thrower))) return true;
  }
  return fireAndForget.has(entrySiteOf(handler));
}

/**
 * Whether nothing would catch a rethrow, on this path or when a timer runs the same handler. With
 * `await run(); setInterval(run)`, the report may come from the first call, but the timer counts too.
 */
export const isLastHandler = (handler: Site, nodes: Nodes, run: Run): boolean =>
  isUncaught(handler, nodes, run) ||
  run.reports.some(
    ({ origin }) =>
      origin?.handler?.at === handler.at &&
      run.timers.has(entrySiteOf(origin.handler)) &&
      isUncaught(origin.handler, nodes, run),
  );

/** Whether a loop runs until the program stops: `while (isRunning)`, but not `while (rows.length > 0)`. */
function isPollLoop(loop: TSESTree.Node): boolean {
  if (!('test' in loop)) return false;
  const { test } = loop;
  if (!test) return true;
  return (
    test.type !== T.BinaryExpression && test.type !== T.AssignmentExpression && lastNameOf(test) !== 'length'
  );
}

/** The loops around a node in its function, from the innermost. */
function loopsAround(node: TSESTree.Node): TSESTree.Node[] {
  const loop = enclosingLoop(node);
  return loop ? [loop, ...loopsAround(loop)] : [];
}

/** See {@link Finding.endedByRethrow}. */
export function endedByRethrow(
  { kind, origin, site }: CheckReport,
  nodes: Nodes,
  run: Run,
): Finding['endedByRethrow'] {
  // An added `await` passes the error on, as a rethrow does.
  if (kind === 'floating') {
    const isCaught = site.chain.some(({ at }) => {
      const node = nodes.get(at);
      return node !== undefined && enclosingTry(node)?.handler;
    });
    return isCaught ? undefined : run.unguardedEntries.get(entrySiteOf(site));
  }
  if (!origin?.handler) return undefined;
  const { handler, begin } = origin;
  // A rethrow is meant to end a loop that repeats a send, or the transaction of a replay or a futile retry.
  const mustGoOn = (loop: TSESTree.Node): boolean =>
    (kind === 'swallowed' || kind === 'resend') &&
    isPollLoop(loop) &&
    (begin ?? origin.site).chain
      .flatMap(({ at }) => nodes.get(at) ?? [])
      .some((call) => contains(loop, call));

  for (const node of handler.chain.toReversed().flatMap(({ at }) => nodes.get(at) ?? [])) {
    const loop = loopsAround(throwerAt(node)).find(mustGoOn);
    const outer = handlerOf(throwerAt(node));
    if (loop && !(outer && contains(loop, outer))) {
      return node === nodes.get(handler.at) ? 'own-loop' : 'outer-loop';
    }
    if (outer) return undefined;
  }
  return run.unguardedEntries.get(entrySiteOf(handler));
}

/** Whether a handler is written in a function that a framework calls again and again, such as a route. */
export function isInRoute(handler: Site, { repeated }: Run): boolean {
  const entry = entrySiteOf(handler);
  return repeated.has(entry) && encloses(entry.at, handler.at);
}

/** The receipt of a report, and whether the handler can skip it by itself. */
export function receiptOf({ receipt, origin }: CheckReport): ReceiptOfFinding | undefined {
  if (!receipt) return undefined;
  const handler = origin?.handler;
  // `divergence` gives the code that leads to the handler, in the function that goes on to the receipt.
  const isInCaller = !!handler && !encloses(divergence(receipt.site, handler).at, userSite(handler).at);
  return { kind: receipt.kind, name: receipt.name, isInCaller };
}

/**
 * Whether `no-unguarded-abort` reports the abort of a report, or would once the other reports are fixed. That
 * rule is silent while the handler swallows its error, but the fix for that is a rethrow.
 */
export function isAbortUnguarded({ offender, origin }: CheckReport, nodes: Nodes, { reports }: Run): boolean {
  if (reports.some((other) => other.kind === 'unguarded-abort' && other.offender === offender)) return true;

  const abort = offender && nodes.get(offender.at);
  const handler = origin?.handler && nodes.get(origin.handler.at);
  if (abort?.parent?.type !== T.AwaitExpression || !handler || !contains(handler, abort)) return false;
  const guard = handlerOf(abort);
  if (guard && contains(handler, guard)) return false; // the abort has a `catch` of its own
  return reports.some(({ kind, site }) => kind === 'swallowed' && site === origin.handler);
}
