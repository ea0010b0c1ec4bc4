/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/floating.ts
 * - checks/usage/forgotten-await.ts
 */
import type { Finding } from '../analysis/result.ts';
import { profileOf } from '../clients/index.ts';
import { awaitFixes } from '../fixes/rules/no-floating-transaction-call.ts';
import { AST_NODE_TYPES as T } from '../support/syntax/estree.ts';
import { isFunction } from '../support/syntax/node-kinds.ts';
import { calledMethod } from '../support/syntax/static-name.ts';
import { isAwaited } from '../support/syntax/usage.ts';
import { createRule } from './create-rule.ts';
import { withRecovery } from './messages/recovery-advice.ts';

const MESSAGE_IDS = {
  'never-awaited': 'neverAwaited',
  'before-end': 'beforeEnd',
  'before-close': 'beforeClose',
  race: 'race',
  dropped: 'dropped',
  'dropped-loop': 'droppedLoop',
  unhandled: 'unhandled',
} as const;

const ITERATION = /^(?:forEach|map|flatMap|filter|some|every|from)$/;

/** Where to put the `await`. `await items.map(async …)` would not wait for the calls in the callback. */
function howToWait({ node, offender, remote, isAtStream }: Finding): string {
  // `using` drops the promise of its disposer, however that function awaits the call.
  if (node.type === T.VariableDeclaration && node.kind === 'using') {
    return 'Use `Symbol.asyncDispose` and `await using`';
  }
  // The report is at the client's call itself, or at a call into another file.
  if (node === offender || remote) return 'Await it';
  if (isAtStream) return 'Use a `for await` loop instead, and await each call';
  if (ITERATION.test(calledMethod(node)?.name ?? '')) {
    return 'Use a `for...of` loop instead (over `.values()` for a `Map`, `for await` for a stream), and await each call';
  }
  return isFunction(node) || isAwaited(node) ? 'Move the call out of the callback, and await it' : 'Await it';
}

export const noFloatingTransactionCall = createRule({
  name: 'no-floating-transaction-call',
  meta: {
    docs: {
      description: 'disallow transactional operations whose promise is not awaited',
      preset: 'recommended',
    },
  },
  messages: {
    neverAwaited: {
      problem: 'The promise from {{method}} is never awaited, so the code continues even if it fails.',
      help: 'Await it.',
    },
    notYetBegun: {
      problem: 'The promise from {{method}} is never awaited, so there is no transaction to use yet.',
      help: 'Await it and use the result.',
    },
    beforeEnd: {
      problem:
        'The promise from {{call}} can still be pending at the commit {{at}}, so a failure is noticed too late.',
      help: '{{wait}} before committing.',
    },
    race: {
      problem: 'If the timer wins the race, {{call}} is still pending at the commit {{at}}.',
      help: 'Treat the timeout as a failed send: abort instead of committing, and throw.',
    },
    beforeClose: {
      problem:
        'The promise from {{method}} is still pending when the producer is closed {{at}}, so the commit can be lost.',
      help: 'Await it before the function returns.',
    },
    dropped: {
      problem: 'This drops the promise from {{call}}, so the code continues even if it fails.',
      help: '{{wait}}{{catching}}.',
    },
    droppedLoop: {
      problem: 'This drops the promise from {{call}}, so the code continues even if it fails.',
      help: '{{wait}}{{catching}}. If its loop must run in the background, add a `.catch()` that exits instead.',
    },
    unhandled: {
      problem: 'Nothing awaits this callback, so an error from {{call}} becomes an unhandled rejection.',
      help: '{{advice}}',
    },
  },
  fixes: ['await', 'loop', 'makeAsync'],
  kinds: ['floating'],
  message(finding) {
    const { client, operation, hasRunner, detail } = finding;
    // A runner waits for its callback's calls before it commits, so only the error is lost.
    const id = hasRunner && detail === 'before-end' ? 'dropped' : MESSAGE_IDS[detail];
    const advice = hasRunner
      ? 'Catch that error in the callback, and act on its `outcome`.'
      : withRecovery(finding, 'Catch that error in the callback');
    const givesHandle = operation === 'begin' && profileOf(client).behaviour.operationsOn === 'handle';
    return {
      messageId: id === 'neverAwaited' && givesHandle ? 'notYetBegun' : id,
      data: {
        advice,
        wait: howToWait(finding),
        catching: finding.endedByRethrow
          ? ', and catch its error, which would otherwise end the process'
          : '',
      },
    };
  },
  candidates: awaitFixes,
});
