/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/offsets/auto-commit.ts
 */
import { autoCommitOff, autoCommitSettingOf } from '../fixes/rules/no-consumer-auto-commit.ts';
import { createRule } from './create-rule.ts';

export const noConsumerAutoCommit = createRule({
  name: 'no-consumer-auto-commit',
  meta: {
    docs: {
      description: 'disallow auto-commit on a consumer whose offsets are sent to a transaction',
      preset: 'recommended',
    },
  },
  messages: {
    enabled: {
      problem:
        'This consumer also commits its offsets automatically, outside the transaction, so an abort can lose input.',
      help: 'Set `{{setting}}` in {{place}}.',
    },
  },
  fixes: ['switchOff'],
  kinds: ['auto-commit'],
  message: (finding) => ({ messageId: 'enabled', data: autoCommitSettingOf(finding) }),
  candidates: autoCommitOff,
});
