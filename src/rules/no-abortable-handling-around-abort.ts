/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/failed-abort/abort-loop.ts
 * - checks/failed-abort/abortable-category.ts
 * - checks/failed-abort/abortable-tests.ts
 *
 * checks/error-tests/error-checks.ts collects the tests for the last of them.
 */
import type { Finding } from '../analysis/result.ts';
import { profileOf } from '../clients/index.ts';
import { canResumeAbort } from '../clients/derived-facts.ts';
import { abortHandling } from '../fixes/rules/no-abortable-handling-around-abort.ts';
import { leavesProducerUsable, REPEATED_ABORT } from '../taxonomy/index.ts';
import { createRule } from './create-rule.ts';
import { recoveryAfterAbort, servesConsumer } from './messages/recovery-advice.ts';
import { ifResumable } from './messages/wording.ts';
import { advice, type Advice } from './messages/remedies.ts';

type MessageId =
  | 'abortableTest'
  | 'sharedTest'
  | 'sharedLoop'
  | 'sharedTry'
  | 'again'
  | 'anyClient'
  | 'ended'
  | 'neverTrue'
  | 'neverTrueUnlessWrapped';

function messageIdOf({ client, detail, mayBeWrapped }: Finding<'abortable-test' | 'abort-loop'>): MessageId {
  switch (detail) {
    case 'own':
      return 'abortableTest';
    case 'shared':
      return 'sharedTest';
    case 'abortable':
      return 'sharedLoop';
    case 'shared-try':
      return 'sharedTry';
    case 'never-true':
      return mayBeWrapped ? 'neverTrueUnlessWrapped' : 'neverTrue';
    case 'repeated':
      if (profileOf(client).behaviour.stuckAfterFailedEnd) return 'ended';
      return canResumeAbort(client) ? 'again' : 'anyClient';
  }
}

/** The advice to recover, after the first sentence of the help. Empty if the code recovers already. */
function thenRecover(finding: Finding<'abortable-test' | 'abort-loop'>): Advice {
  if (finding.isRecovered) return '';
  // A consumer is told to exit, which cannot be left to a caller.
  const isLeftToCaller = finding.mayBeRecoveredByCaller && !servesConsumer(finding);
  const orByCaller = isLeftToCaller ? ' A caller may do that instead.' : '';
  // This help allows a second abort after a timeout, which is a failed abort too.
  const recovery =
    messageIdOf(finding) === 'again'
      ? recoveryAfterAbort(finding, 'If the abort still fails')
      : recoveryAfterAbort(finding);
  return advice` ${recovery}${orByCaller}`;
}

export const noAbortableHandlingAroundAbort = createRule({
  name: 'no-abortable-handling-around-abort',
  meta: {
    docs: {
      description: 'disallow handling a failed abort as if another abort could fix it',
      preset: 'recommended',
    },
    fixable: 'code',
  },
  messages: {
    abortableTest: {
      problem:
        'This checks the error from {{call}} for `{{spelling}}`, but a failed abort must not be treated as abortable (KIP-1050).',
      help: 'Remove the branch.{{thenRecover}}',
    },
    sharedTest: {
      problem:
        'This passes the error from {{call}} to a check for `{{spelling}}`, but a failed abort must not be treated as abortable (KIP-1050).',
      help: "Catch the abort's error separately.{{thenRecover}}",
    },
    sharedLoop: {
      problem:
        'This repeats {{call}} if the check {{at}} finds its error abortable, but a second abort cannot repair a failed one (KIP-1050).',
      help: "Catch the abort's error separately.{{thenRecover}}",
    },
    sharedTry: {
      problem:
        'This aborts again if {{call}} fails with an abortable error, but a second abort cannot repair a failed one (KIP-1050).',
      help: 'Move the first abort out of this `try`. {{recovery}}',
    },
    again: {
      problem: 'This repeats {{call}} even after {{error}}.',
      help: 'Abort again only {{ifResumable}}.{{thenRecover}}',
    },
    anyClient: {
      problem: 'This repeats {{call}} even after {{error}}.',
      help: 'Abort once.{{thenRecover}}',
    },
    ended: {
      problem: '{{client}} rejects a second abort once {{call}} has failed, even with {{error}}.',
      help: 'Abort once.{{thenRecover}}',
    },
    neverTrue: {
      problem: 'This retry never runs, because no error from {{call}} matches its condition.',
      help: 'Remove the retry instead of correcting the condition: if it ran, the second abort would fail too.',
    },
    neverTrueUnlessWrapped: {
      problem:
        'This retry never runs unless a wrapper changes the errors from {{call}}, and then the second abort fails too.',
      help: 'Abort once.{{thenRecover}}',
    },
  },
  fixes: ['removeBranch', 'removeCatch', 'abortOnce'],
  kinds: ['abortable-test', 'abort-loop'],
  message(finding) {
    const messageId = messageIdOf(finding);
    // The message names an error that breaks the producer, which shows best why a second abort is useless.
    const about = REPEATED_ABORT.categories.filter((category) => !leavesProducerUsable(category));
    const data = {
      thenRecover: thenRecover(finding),
      recovery: recoveryAfterAbort(finding),
      ifResumable: ifResumable(finding),
    };
    return messageId === 'again' || messageId === 'anyClient'
      ? { messageId, about, data }
      : { messageId, data };
  },
  candidates: abortHandling,
});
