import type { Finding } from '../analysis/result.js';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../clients/possible-clients.js';
import { singleSend } from '../fixes/rules/no-transactional-send-retry.js';
import { RESEND } from '../taxonomy/index.js';
import { createRule } from './create-rule.js';
import { wordsOf } from './wording.js';

function adviceFor(finding: Finding): string {
  const { client, operation, hasRunner } = finding;
  if (hasRunner) return "Retry `run()` if its `outcome` is 'aborted'.";
  if (operation === 'commit')
    return breaksOnFailedEnd(client) ? `${wordsOf(finding).Recover} instead.` : 'Repeat only the commit.';
  return breaksOnFailedSend(client)
    ? 'Abort; retry only failed sends with a new producer.'
    : 'Abort; retry only failed sends in a new transaction.';
}

const MESSAGE_IDS = {
  loop: 'loop',
  handler: 'handler',
  offsets: 'offsets',
  commit: 'commit',
  race: 'race',
  'never-true': 'neverTrue',
} as const;

export const noTransactionalSendRetry = createRule({
  name: 'no-transactional-send-retry',
  meta: {
    docs: {
      description: 'disallow resending records in the same transaction after a retriable error',
      preset: 'recommended',
    },
    fixable: 'code',
    messages: {
      loop: 'This repeats {{call}} in the same transaction after {{error}}, which can duplicate records. {{advice}}',
      handler:
        'This resends the records of {{call}} in the same transaction after {{error}}, which can duplicate them. {{advice}}',
      offsets:
        'This repeats the send {{at}} in the same transaction after {{error}} from {{call}}, which duplicates its records. Repeat only {{method}}.',
      commit:
        'This repeats the send {{at}}, but {{call}} may have committed it despite {{error}}. {{advice}}',
      race: 'This resends the records of {{call}} after a timer has won the race, while that call can still write them. {{advice}}',
      neverTrue:
        '{{client}} raises no error from {{call}} that passes the check, so its retry never runs. Remove the retry instead of correcting the check: a resend can duplicate records.',
      removeBranch: 'Remove the check and its branch.{{remaining}}',
      sendOnce: 'Remove the retry, and send once.{{remaining}}',
    },
  },
  kinds: ['resend'],
  message: (finding) => ({
    messageId: MESSAGE_IDS[finding.detail],
    about: RESEND.categories,
    data: { advice: adviceFor(finding) },
  }),
  candidates: singleSend,
});
