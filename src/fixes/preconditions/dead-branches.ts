/* When a branch that the analysis takes for dead can run after all. */
import { profileOf } from '../../clients/index.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isHandler } from '../../support/syntax/node-kinds.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { resolved } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { NEEDS_REVIEW, SAFE, UNSEEN_CODE, type Applicability } from '../applicability.js';
import { directOperationsAt } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { baseOf } from '../restart/references.js';
import { awaitsUnknownCode } from './failures.js';
import { attemptOf } from './handlers.js';
import { isConfiguredElsewhere, isLentOrPatched, isUntouched } from './untouched-producer.js';

/** Whether a handler tests for a code that the broker should not send, but that the client would pass on. */
const testsUnexpectedCode = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests].some(
    ([test, { canBeTrue, property, sources }]) =>
      profileOf(finding.client).brokerFields?.includes(property) &&
      (test === finding.node || (!canBeTrue && sources.some(({ id }) => id === finding.error))),
  );

/**
 * The client's object behind a call. It is `producer` for `tx.abort()` after
 * `const tx = { abort: promisify(producer.abortTransaction.bind(producer)) }`, and otherwise the receiver.
 */
function clientObjectOf(source: Source, call: TSESTree.CallExpression): TSESTree.Node | undefined {
  const binding = nodesIn(source, resolved(source, baseOf(call.callee)))
    .filter((node) => node.type === T.CallExpression)
    .find((node) => calledMethod(node)?.name === 'bind');
  return binding?.arguments[0] ?? calledMethod(call)?.receiver;
}

/** Whether the producer may throw errors that its client does not have. */
function mayThrowOtherErrors(context: FixContext): boolean {
  const { analysis, finding, sourceCode } = context;
  // The failed call may be that of a helper, so the objects of all the file's operations count.
  const calls = [...new Set(analysis.sources.map(({ node }) => node))]
    .filter((node) => node.type === T.CallExpression)
    .filter((call) => directOperationsAt(context, call).size > 0);
  const receivers = calls.flatMap((call) => calledMethod(call)?.receiver ?? []);
  if (receivers.some((receiver) => isLentOrPatched(context, receiver))) return true;
  // With the Java client's API, the creation need not be seen: a fix relies on the error's name instead.
  if (profileOf(finding.client).hasAssumedErrors) {
    return receivers.some((receiver) => isConfiguredElsewhere(context, receiver));
  }

  const objects = calls.flatMap((call) => clientObjectOf(sourceCode, call) ?? []);
  return objects.length === 0 || !objects.every((object) => isUntouched(context, object));
}

/** Whether a fix can rely on a test being never true. */
export function safetyOfDeadBranch(context: FixContext): Applicability {
  const { analysis, finding } = context;
  // After `withDeadline(producer)`, the test is probably meant for the errors of that code.
  const isLent = analysis.sources
    .flatMap(({ operation, node }) => (operation === 'begin' ? (calledMethod(node)?.receiver ?? []) : []))
    .some((producer) => isLentOrPatched(context, producer));
  if (isLent || testsUnexpectedCode(context)) return NEEDS_REVIEW;

  // Unknown code may use the transaction too, as in `await work(tx)`, and throw what the test looks for.
  const awaitsOther = isHandler(finding.handler) && awaitsUnknownCode(context, attemptOf(finding.handler));
  return finding.mayBeWrapped || awaitsOther || mayThrowOtherErrors(context) ? UNSEEN_CODE : SAFE;
}
