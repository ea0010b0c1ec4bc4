/* When a branch that the analysis takes for dead can run after all. */
import { profileOf } from '../../clients/index.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isHandler } from '../../support/syntax/node-kinds.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { resolved } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { ANY_CODE, MAY_BE_WRAPPED, OTHER_ERRORS, SAFE, type Applicability } from '../applicability.js';
import { directOperationsAt } from '../calls.js';
import type { FixContext } from '../candidate.js';
import { awaitsUnknownCode } from './failures.js';
import { attemptOf } from './handlers.js';
import { isLentOrPatched, isUntouched } from './untouched-producer.js';

/** Whether a handler tests for a code that the broker should not send, but that the client would pass on. */
const testsUnexpectedCode = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests].some(
    ([test, { canBeTrue, property, sources }]) =>
      profileOf(finding.client).brokerFields?.includes(property) &&
      (test === finding.node || (!canBeTrue && sources.some(({ id }) => id === finding.error))),
  );

/** The `tx` of `tx.abort()`, or the `producer` of `abort()` after `abort = promisify(….bind(producer))`. */
function clientObjectOf({ sourceCode }: FixContext, call: TSESTree.Node): TSESTree.Node | undefined {
  if (call.type !== T.CallExpression) return undefined;
  const binding = nodesIn(sourceCode, resolved(sourceCode, call.callee))
    .filter((node) => node.type === T.CallExpression)
    .find((node) => calledMethod(node)?.name === 'bind');
  return binding?.arguments[0] ?? calledMethod(call)?.receiver;
}

/** Whether the producer may throw errors that its client does not have. */
function mayThrowOtherErrors(context: FixContext): boolean {
  const { analysis, finding } = context;
  // The failed call may be that of a helper, so the objects of all the file's operations count.
  const receivers = analysis.sources
    .filter(({ node }) => directOperationsAt(context, node).size > 0)
    .flatMap(({ node }) => clientObjectOf(context, node) ?? []);
  // With the Java client's API, the creation need not be seen: a fix relies on the error's name instead.
  if (profileOf(finding.client).isJavaPort) {
    return receivers.some((receiver) => isLentOrPatched(context, receiver));
  }
  return receivers.length === 0 || !receivers.every((receiver) => isUntouched(context, receiver));
}

/** The tier of a fix that relies on a test being never true. */
export function safetyOfDeadBranch(context: FixContext): Applicability {
  if (testsUnexpectedCode(context)) return ANY_CODE;
  const { handler, mayBeWrapped } = context.finding;
  if (mayBeWrapped) return MAY_BE_WRAPPED;
  // Unknown code may use the producer too, as in `await work(producer)`, and throw what the test looks for.
  if (isHandler(handler) && awaitsUnknownCode(context, attemptOf(handler))) return OTHER_ERRORS;
  return mayThrowOtherErrors(context) ? MAY_BE_WRAPPED : SAFE;
}
