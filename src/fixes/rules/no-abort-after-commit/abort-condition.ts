import { oncePer } from '../../../support/memoize.js';
import { profileOf, type ClientId } from '../../../clients/index.js';
import { contains } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import { isLoop } from '../../../support/syntax/node-kinds.js';
import { calledMethod, lastNameOf } from '../../../support/syntax/static-name.js';
import { isCalled } from '../../../support/syntax/usage.js';
import { isGlobalName, resolved } from '../../../support/syntax/variables.js';
import { nodesIn, someNode } from '../../../support/syntax/walk.js';
import { clientOf, type FixContext, type Source } from '../../candidate.js';
import { inserted, type Change } from '../../editing/change.js';
import { indentAt, layoutOf } from '../../editing/layout.js';
import { awaitingStatement, conditional, statementListOf, prepended } from '../../editing/statements.js';
import { directOperationsAt } from '../../calls.js';

/** A condition that holds while the transaction may be aborted, and the edits that keep it up to date. */
export interface AbortCondition {
  readonly test: string;
  readonly change: Change;
  /** The edits also repeat a commit that has timed out. */
  readonly resumes: boolean;
}

const FLAG = 'canAbort';

/** Code that tells from `commitError` whether to repeat the commit, or to abort. `type` is its annotation. */
interface CommitErrorTests {
  readonly type: string;
  readonly timedOut: string;
  readonly needsAbort: string;
}

/** Undefined where no fix repeats a commit. */
const COMMIT_ERROR_TESTS: Readonly<Record<ClientId, CommitErrorTests | undefined>> = {
  kafkajs: undefined,
  platformatic: undefined,
  'kafkajs-like': undefined,
  'kip-1050': undefined,
  // Confluent's errors do not say whether they are abortable, so abort after anything but a timeout.
  confluent: { type: 'Error', timedOut: "commitError.name === 'KafkaJSTimeout'", needsAbort: 'true' },
  rdkafka: {
    type: '{ isRetriable?: boolean; isTxnRequiresAbort?: boolean }',
    timedOut: 'commitError.isRetriable',
    needsAbort: 'commitError.isTxnRequiresAbort === true',
  },
};

/**
 * The condition for the abort of a finding: `isActive()`, which kafkajs clears when a commit starts, or else
 * a flag.
 */
export function abortConditionOf(context: FixContext, abort: TSESTree.Node): AbortCondition | undefined {
  const { finding, sourceCode } = context;
  const commit = finding.related ?? finding.call;
  // A producer that survives a failed commit may need a second commit or an abort, so the fix handles both.
  if (!profileOf(clientOf(context)).behaviour.stuckAfterFailedEnd) {
    const resumption = commitResumption(context, commit);
    return resumption && conditionWithFlag(context, abort, commit, resumption);
  }

  // The receiver is evaluated twice, so it must not contain a call. For `tx?.abort()`, `receiver` is `tx?.`.
  const callee = abort.type === T.CallExpression ? abort.callee : abort;
  const isPath =
    callee.type === T.MemberExpression &&
    !callee.computed &&
    !nodesIn(sourceCode, callee.object).some(isCalled);
  const receiver = isPath && sourceCode.text.slice(callee.range[0], callee.property.range[0]);
  // Unless the code shows the client, a change cannot rely on `isActive()`: Confluent's stays true. The abort
  // must also be the client's own method, because a helper such as `this.rollBack()` has another receiver.
  const isKnown = finding.client === clientOf(context);
  const canCallIsActive =
    receiver && isKnown && directOperationsAt(context, abort).size > 0 && !hidesIsActive(sourceCode);
  if (!canCallIsActive) return conditionWithFlag(context, abort, commit, []);
  return { test: `${receiver}isActive()`, change: [], resumes: false };
}

/** Whether a file has a type of its own for transactions, in which `isActive` may be missing. */
const hidesIsActive = oncePer((source: Source): boolean =>
  someNode(
    source.ast,
    source.visitorKeys,
    (node) =>
      (node.type === T.TSMethodSignature || node.type === T.TSPropertySignature) &&
      lastNameOf(node.key) === 'abort',
  ),
);

/**
 * Declares a flag before the statement that holds both the commit and the abort, and clears it before the
 * commit.
 */
function conditionWithFlag(
  context: FixContext,
  abort: TSESTree.Node,
  commit: TSESTree.Node,
  resumption: Change,
): AbortCondition | undefined {
  const { sourceCode, analysis } = context;
  const statement = awaitingStatement(commit);
  let whole: TSESTree.Node | undefined = statement;
  while (whole && !contains(whole, abort)) whole = whole.parent;
  if (!statement || whole?.type !== T.TryStatement || !statementListOf(whole)) return undefined;
  // Once the flag is cleared, an error leads to no abort. So the commit must not be in a loop, or in a helper
  // that also sends.
  const isRepeated = someNode(
    whole,
    sourceCode.visitorKeys,
    (node) => isLoop(node) && contains(node, commit),
  );
  if (isRepeated || analysis.operationsAt(commit).size > 1) return undefined;
  // The program already has a variable with the flag's name.
  if (!isGlobalName(sourceCode, FLAG, commit)) return undefined;
  const change = [
    ...prepended(sourceCode, whole, `let ${FLAG} = true`),
    ...prepended(sourceCode, statement, `${FLAG} = false`),
  ];
  return { test: FLAG, change: [...resumption, ...change], resumes: resumption.length > 0 };
}

/**
 * Adds a `.catch()` to the commit that repeats it once after a timeout, and sets the flag again if the error
 * requires an abort.
 */
function commitResumption(context: FixContext, commit: TSESTree.Node): Change | undefined {
  const { sourceCode, target } = context;
  const tests = COMMIT_ERROR_TESTS[clientOf(context)];
  // A consumer must exit after a failed commit. Resuming it would be a detour that the user has to delete
  // again.
  if (!tests || context.finding.isInConsumer) return undefined;
  const receiver = calledMethod(commit)?.receiver;
  const { newline, indent, semicolon, quote } = layoutOf(sourceCode);
  const name = receiver ? sourceCode.getText(receiver) : '';
  // In a callback, TypeScript forgets that a field or a reassigned variable is defined: write `this.tx!`.
  const mayBeUnset =
    target.isTyped &&
    receiver &&
    ![T.ThisExpression, T.TSNonNullExpression].includes(receiver.type) &&
    resolved(sourceCode, receiver) === receiver;
  const transaction = mayBeUnset ? `${name}!` : name;
  const again = sourceCode.getText(commit).replace(name, () => transaction);
  const lines = [
    `.catch((commitError${target.isTyped ? `: ${tests.type}` : ''}) => {`,
    ...conditional(sourceCode, tests.timedOut.replaceAll("'", quote), `return ${again}`).map(
      (line) => indent + line,
    ),
    `${indent}${FLAG} = ${tests.needsAbort.replaceAll("'", quote)}${semicolon}`,
    `${indent}throw commitError${semicolon}`,
    '})',
  ];
  return [inserted(commit.range[1], lines.join(newline + indentAt(sourceCode, commit.range[0])))];
}
