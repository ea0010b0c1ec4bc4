/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/failed-abort/unguarded-abort.ts
 */
import { profileOf } from '../clients/index.ts';
import { guardedAbort } from '../fixes/rules/no-unguarded-abort.ts';
import { createRule } from './create-rule.ts';
import { REPEAT_COMMIT, shouldRepeatCommit } from './messages/recovery-advice.ts';

export const noUnguardedAbort = createRule({
  name: 'no-unguarded-abort',
  meta: {
    docs: {
      description: 'disallow an abort whose own failure replaces the error being handled',
      preset: 'strict',
      warnsInStrict: true,
    },
  },
  messages: {
    unguarded: {
      problem: 'If this abort fails, its error replaces the original error from {{place}}.',
      help: "{{firstStep}}Catch and log the abort's error and keep handling the original one, or throw both in an AggregateError.",
    },
    unguardedJava: {
      problem: 'If this abort fails, its error replaces the original error from {{place}}.',
      help: "{{firstStep}}Catch the abort's error and throw both in an AggregateError, so that the caller learns that the abort has failed.",
    },
  },
  fixes: ['guard', 'throwBoth'],
  kinds: ['unguarded-abort'],
  message: (finding) => ({
    messageId: profileOf(finding.client).behaviour.followsKipHandling ? 'unguardedJava' : 'unguarded',
    data: {
      firstStep: shouldRepeatCommit(finding)
        ? `${REPEAT_COMMIT} before you abort, or the next run can duplicate its records. `
        : '',
    },
  }),
  candidates: guardedAbort,
});
