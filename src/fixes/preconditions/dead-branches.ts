/* When a branch that the analysis takes for dead can run after all. */
import { profileOf } from '../../clients/index.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { importedFrom } from '../../support/syntax/imported-from.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { isParameter, usesOf } from '../../support/syntax/variables.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { ANY_CODE, MAY_BE_WRAPPED, OTHER_ERRORS, SAFE, type Applicability } from '../applicability.js';
import { functionOf } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { isSameCode } from '../editing/statements.js';
import { isHandler } from '../../support/syntax/node-kinds.js';
import { awaitsUnknownCode } from './failures.js';
import { attemptOf } from './handlers.js';
import { mayOccurInOtherFile } from './unindexed-importers.js';

/** Whether a handler tests for a code that the broker should not send, but that the client would pass on. */
const testsUnexpectedCode = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests].some(
    ([test, { canBeTrue, property, sources }]) =>
      profileOf(finding.client).brokerFields?.includes(property) &&
      (test === finding.node || (!canBeTrue && sources.some(({ id }) => id === finding.error))),
  );

/**
 * Whether a caller can supply a producer in the place of the one whose creation was seen, as in
 * `this.producer = given ?? create()`.
 */
function acceptsOtherProducer(sourceCode: Source, receivers: readonly TSESTree.Node[]): boolean {
  /** Whether a value may be a parameter, or a field of one. */
  const isGiven = (value: TSESTree.Node): boolean => {
    const node = unwrapped(value);
    if (node.type === T.LogicalExpression) return [node.left, node.right].some(isGiven);
    return node.type === T.MemberExpression ? isGiven(node.object) : isParameter(sourceCode, node);
  };
  return nodesIn(sourceCode, sourceCode.ast).some(
    (node) =>
      node.type === T.AssignmentExpression &&
      isGiven(node.right) &&
      receivers.some((receiver) => isSameCode(sourceCode, [receiver], [node.left])),
  );
}

/** `createPartitioner: byTenant`. kafkajs rejects a send with the error of its partitioner, unchanged. */
const OWN_PARTITIONER = /\bcreatePartitioner\b(?!: (?:\w+\.)?Partitioners\.)/;
/** `producer.transaction = async () => …` */
const PATCHED_METHOD = /\.transaction = /;

/** Whether the application or a package may run its own code inside a send. */
function mayBeCustomised(context: FixContext, receivers: readonly TSESTree.Node[]): boolean {
  const { sourceCode: source, location } = context;
  const isInProject = (text: RegExp): boolean =>
    text.test(source.text) || mayOccurInOtherFile(location, text);
  // `withDeadline(producer)`, where the function is imported and its code is not known
  const isGivenToUnknownCode = ({ parent: call }: TSESTree.Node): boolean =>
    call?.type === T.CallExpression &&
    importedFrom(source, call.callee) !== undefined &&
    !functionOf(context, { source, node: call.callee });
  return (
    [OWN_PARTITIONER, PATCHED_METHOD].some(isInProject) ||
    receivers.some((receiver) => usesOf(source, receiver).some(isGivenToUnknownCode))
  );
}

/** Whether the producer may throw errors that its client does not have. */
function mayThrowOtherErrors(context: FixContext): boolean {
  const { analysis, finding, sourceCode } = context;
  // With the Java client's API, a fix relies on the error's name instead.
  if (profileOf(finding.client).isJavaPort) return false;
  const receivers = analysis.sources.flatMap(({ node }) => calledMethod(node)?.receiver ?? []).map(unwrapped);
  if (acceptsOtherProducer(sourceCode, receivers)) return true;
  return finding.operation === 'send' && mayBeCustomised(context, receivers);
}

/** The tier of a fix that relies on a test being never true. */
export function safetyOfDeadBranch(context: FixContext): Applicability {
  if (testsUnexpectedCode(context)) return ANY_CODE;
  const { handler, mayBeWrapped } = context.finding;
  if (mayBeWrapped || mayThrowOtherErrors(context)) return MAY_BE_WRAPPED;
  // Unknown code may use the producer too, as in `await work(producer)`, and throw what the test looks for.
  return isHandler(handler) && awaitsUnknownCode(context, attemptOf(handler)) ? OTHER_ERRORS : SAFE;
}
