/*
 * The help for a failure that passes for a commit. It gives the goal first, and then the means for that kind
 * of receipt. A plain "rethrow" would end an Express 4 server or an amqplib worker, or block a queue.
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

/** What to do after a failure, in the function that has the receipt. */
function insteadOf({ kind, name }: ReceiptOfFinding): string {
  switch (kind) {
    case 'response':
      return 'respond with an error status instead';
    case 'job':
      return 'make the job fail: throw an error from its function';
    case 'callback':
      return `call \`${name}()\` with an error instead`;
    case 'position':
      return `do not call \`${name}()\`, and ${GO_BACK}`;
    default:
      return name === 'ack'
        ? 'do not call `ack()`: nack the message, so that it is delivered again'
        : `do not call \`${name}()\`, so that the records are read again`;
  }
}

export function receiptAdvice(finding: Finding): Advice {
  const { node, related, receipt, detail } = finding;
  if (finding.isInConsumer) return recoveryAdvice(finding);
  if (!receipt) {
    return 'After a failure, stop the loop and report an error, or store the failed records for a retry.';
  }
  if (node.type === T.CallExpression && lastNameOf(node.callee) === 'allSettled') {
    return 'Read the results, and confirm the records only up to the first promise that was rejected.';
  }

  const sentences = [`After a failure, ${detail === 'passed' ? GO_BACK : insteadOf(receipt)} ${IN_DOUBT}.`];
  // Neither a `break` nor a rethrow skips a `finally`.
  const finalizer = node.parent?.type === T.TryStatement ? node.parent.finalizer : null;
  if (finalizer && related && contains(finalizer, related)) {
    sentences.push('Move that call from the `finally` to the end of the `try`.');
  }
  if (receipt.isInCaller) {
    sentences.push('Tell the caller: return `false` from the handler, and `true` after a success.');
  }
  // The one receipt after a loop is also for its earlier iterations, whose records are committed.
  const loop = enclosingLoop(node);
  if (loop && !(related && contains(loop, related))) {
    sentences.push('Use one transaction for the whole loop, or a retry sends its earlier records again.');
  }
  return sentences.join(' ');
}
