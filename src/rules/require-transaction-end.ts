import { transactionEnd } from '../fixes/rules/require-transaction-end.js';
import { createRule } from './create-rule.js';
import { wordsOf } from './wording.js';

const MESSAGE_IDS = {
  throws: 'throws',
  returns: 'returns',
  stranded: 'stranded',
  again: 'again',
  'refused-commit': 'refusedCommit',
} as const;

export const requireTransactionEnd = createRule({
  name: 'require-transaction-end',
  meta: {
    docs: {
      description: 'require every transaction to be committed or aborted on every path',
      preset: 'recommended',
    },
  },
  messages: {
    throws: {
      problem: 'This transaction is still open when the function throws.',
      help: 'Abort it before the error propagates.',
    },
    stranded: {
      problem:
        'This transaction stays open after an error, because the handler uses a variable declared inside the `try` and throws a ReferenceError.',
      help: 'Declare it before the `try`.',
    },
    returns: {
      problem: 'This transaction is still open when the function returns{{where}}.',
      help: 'Commit it before returning, or abort it if you mean to discard its records.',
    },
    again: {
      problem: 'This transaction is still open when the next one begins {{at}}.',
      help: 'Commit it first, or abort it if you mean to discard its records.',
    },
    refusedCommit: {
      problem:
        'After {{error}} from this commit, the transaction is still open when the next one begins {{at}}.',
      help: 'Abort it after this error, and treat all of its records as not sent.',
    },
  },
  fixes: {
    abortBefore: 'Abort the transaction before leaving.{{remaining}}',
    wrap: 'Abort the transaction if anything fails before the commit.{{remaining}}',
    beginBefore: 'Begin the transaction before the `try`.',
    beginBeforeThenCommit:
      'Begin the transaction before the `try`. You still need to move the commit after it.',
  },
  kinds: ['left-open'],
  message: (finding) => ({
    messageId: MESSAGE_IDS[finding.detail],
    data: { where: finding.related ? ` ${wordsOf(finding).at}` : '' },
  }),
  candidates: (context) => (context.finding.detail === 'refused-commit' ? [] : transactionEnd(context)),
});
