import { profileOf } from '../clients/index.js';
import { commitAfterTry } from '../fixes/rules/no-abort-after-commit/index.js';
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
        'This can abort a transaction whose commit (line {{line}}) is in doubt after {{error}}. Retry a commit that timed out, and abort only one that was refused.',
      ended:
        '{{client}} cannot abort after the commit on line {{line}} fails, even with {{error}}. Abort only before the commit, and recreate the producer if the commit fails.',
      done: 'This abort can run after the commit on line {{line}} has succeeded, when there is nothing to abort. Abort only for errors before the commit.',
      moveCommit: 'Move the commit after the `try`.',
      moveCommitAndThrow: 'Move the commit after the `try`, and rethrow `{{name}}` in the `catch`.',
      removeAbort: 'Remove the abort.',
      markBefore: 'Set `{{name}}` before the commit.',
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
