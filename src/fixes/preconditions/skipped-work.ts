/* The work that a new exception would skip on its way out of a function. */
// eslint-disable-next-line import-x/no-restricted-paths -- this guess only withholds a fix
import { looksLikeRelease } from '../../analysis/name-guesses/locks.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction, isLoop } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { operationsIn, performs } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { siblingsAfter } from '../editing/statements.ts';
import { mayDo } from '../effects.ts';

/** Whether code may change something outside its function, other than through the client. */
const hasExternalEffects = (context: FixContext, code: TSESTree.Node): boolean =>
  mayDo(context, code, 'unknown', 'write', 'exit');

/** Whether a new exception at a node would skip a statement that matters, or replace one in a `finally`. */
function skips(node: TSESTree.Node, matters: (next: TSESTree.Node) => boolean): boolean {
  for (let at = node; at.parent && !isFunction(at); at = at.parent) {
    const { parent } = at;
    if (parent.type === T.TryStatement && parent.finalizer === at) return true;
    // The exception stops at this `catch`.
    if (parent.type === T.TryStatement && parent.block === at && parent.handler) return false;
    if (siblingsAfter(at).some((next) => !isFunction(next) && matters(next))) return true;
  }
  return false;
}

/**
 * Whether a new exception at a node would skip a statement with an effect, such as the release of a lock.
 *
 * @param endsProcess - The exception ends the process, so Kafka's operations do not count.
 */
export function skipsCleanup(context: FixContext, node: TSESTree.Node, endsProcess = false): boolean {
  const usesProducer = (next: TSESTree.Node): boolean =>
    operationsIn(context, next).includes('begin') || performs(context, next, 'close');
  return skips(node, (next) => hasExternalEffects(context, next) || (!endsProcess && usesProducer(next)));
}

const isRelease = (node: TSESTree.Node): boolean =>
  node.type === T.CallExpression && looksLikeRelease([lastNameOf(node.callee) ?? '']);

/** Whether a new exception at a node would skip an assignment, an exit, a close or a `lock.release()`. */
export const skipsRelease = (context: FixContext, node: TSESTree.Node): boolean =>
  skips(
    node,
    (next) =>
      mayDo(context, next, 'write', 'exit') ||
      performs(context, next, 'close') ||
      nodesIn(context.sourceCode, next).some(isRelease),
  );

/** Whether a new exception at a node would end a loop that begins more transactions or has other effects. */
export function endsLoop(context: FixContext, node: TSESTree.Node): boolean {
  for (let at = node; at.parent && !isFunction(at); at = at.parent) {
    const { parent } = at;
    if (parent.type === T.TryStatement && parent.block === at && parent.handler) return false;
    if (!isLoop(parent)) continue;
    if (operationsIn(context, parent).includes('begin') || hasExternalEffects(context, parent.body)) {
      return true;
    }
  }
  return false;
}
