/*
 * The help for a failure that passes for a commit. It gives the goal, because no means is right everywhere: a
 * rethrow ends an amqplib worker, and Redis does not deliver an entry again that merely lacks its `xack()`.
 */
import type { Finding, ReceiptOfFinding } from '../../analysis/result.ts';
import { contains, enclosingLoop } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { recoveryAdvice } from './recovery-advice.ts';
import type { Advice } from './remedies.ts';

/** A commit that has failed may still have succeeded. */
const IN_DOUBT = '(readers must skip duplicates)';

/** "Leave the loop" would end a polling loop, and leave only the inner one of two loops. */
const GO_BACK = 'go on to no later record: read again from the last saved position, now or in the next run';

const CONFIRM_AFTER_COMMIT =
  'Confirm records only after their commit, and make sure that the records of a failed transaction come again';

function goalOf({ kind, name }: ReceiptOfFinding, { detail }: Finding): string {
  if (detail === 'passed') return `After a failure, ${GO_BACK}`;
  if (kind === 'acknowledgement') return CONFIRM_AFTER_COMMIT;
  return `After a failure, do not call \`${name}()\`, and ${GO_BACK}`;
}

export function receiptAdvice(finding: Finding): Advice {
  const { node, related, receipt } = finding;
  if (finding.isInConsumer) return recoveryAdvice(finding);
  if (!receipt) {
    return 'After a failure, stop the loop and report an error, or store the failed records for a retry.';
  }
  if (node.type === T.CallExpression && lastNameOf(node.callee) === 'allSettled') {
    return 'Read the results, and confirm the records only up to the first promise that was rejected.';
  }

  const sentences = [`${goalOf(receipt, finding)} ${IN_DOUBT}.`];
  // A malformed message that comes again would block its queue.
  if (finding.catchesBadRecords) sentences.push('Set invalid input aside instead.');
  // Neither a `break` nor a rethrow skips a `finally`.
  const finalizer = node.parent?.type === T.TryStatement ? node.parent.finalizer : null;
  if (finalizer && related && contains(finalizer, related)) {
    sentences.push('Move that call from the `finally` to the end of the `try`.');
  }
  if (receipt.isInCaller) {
    sentences.push('For that, the caller has to learn of the failure.');
  }
  // The one receipt after a loop is also for its earlier iterations, whose records are committed.
  const loop = enclosingLoop(node);
  if (loop && !(related && contains(loop, related))) {
    sentences.push('Use one transaction for the whole loop, or a retry sends its earlier records again.');
  }
  return sentences.join(' ');
}
