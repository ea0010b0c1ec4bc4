import { profileOf } from '../clients/index.js';
import { commitAfterTry } from '../fixes/commit-after-try.js';
import { createRule } from './create-rule.js';
import { wordsOf } from './wording.js';

export const noAbortAfterCommit = createRule({
  name: 'no-abort-after-commit',
  meta: {
    type: 'problem',
    docs: {
      description: 'disallow aborting a transaction after an attempt to commit it',
      preset: 'recommended',
    },
    fixable: 'code',
    hasSuggestions: true,
    schema: [],
    messages: {
      inDoubt:
        '`commit` on line {{line}} can fail with {{errors}} when the transaction may have been committed, and then this aborts it. Abort only for errors from before the commit; after it, a time-out asks for another commit, and the rest for a closed producer.',
      ended:
        '`commit` on line {{line}} can fail with {{errors}}, and then this aborts, although the commit has ended the transaction for {{client}}: the abort can only be rejected, and unless it is guarded that hides the error. Abort only for errors from before the commit; after it, the producer has to be closed.',
      done: '`commit` on line {{line}} may have succeeded when control comes to this abort: there is nothing left to abort. Keep what can fail after the commit out of reach of the abort.',
      moveCommit: 'Move the commit after the try, so that no abort follows it.',
      moveCommitAndThrow:
        'Move the commit after the try, so that no abort follows it, and throw `{{name}}` at the end of the catch.',
      removeAbort: 'Remove the abort: there is nothing left that it could end.',
      markBefore: 'Set `{{name}}` before the commit, so that only what fails earlier is aborted.',
    },
  },
  kinds: ['abort-after-commit'],
  message: (finding) => ({
    messageId:
      finding.detail === 'done'
        ? 'done'
        : profileOf(finding.client).behaviour.stuckAfterFailedEnd
          ? 'ended'
          : 'inDoubt',
    data: wordsOf(finding),
  }),
  candidates: commitAfterTry,
});
