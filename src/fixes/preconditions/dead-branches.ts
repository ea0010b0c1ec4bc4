/* When a branch that the analysis takes for dead can run after all. */
import { profileOf } from '../../clients/index.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isHandler } from '../../support/syntax/node-kinds.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { resolved } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { NEEDS_REVIEW, SAFE, UNSEEN_CODE, type Applicability } from '../applicability.ts';
import { directOperationsAt } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { baseOf } from '../restart/references.ts';
import { awaitsUnknownCode } from './failures.ts';
import { attemptOf } from './handlers.ts';
import { isConfiguredElsewhere, isLentOrPatched, isUntouched } from './untouched-producer.ts';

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
