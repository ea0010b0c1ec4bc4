/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/invalid-call.ts
 */
import { ownMethod } from '../fixes/rules/valid-transaction-call.ts';
import { createRule } from './create-rule.ts';

const MESSAGE_IDS = {
  'discarded-handle': 'discardedHandle',
  'useless-callback': 'uselessCallback',
  'ignored-callback': 'ignoredCallback',
  'no-promise': 'noPromise',
  'foreign-method': 'foreignMethod',
  'unknown-method': 'foreignMethod',
  arguments: 'arguments',
  'no-group': 'noGroup',
  unimplemented: 'unimplemented',
} as const;

export const validTransactionCall = createRule({
  name: 'valid-transaction-call',
  meta: {
    docs: {
      description: "require transactional calls to match the client's API",
      preset: 'recommended',
    },
  },
  messages: {
    discardedHandle: {
      problem: '{{client}} returns the transaction from {{method}}, and this discards it.',
      help: 'Keep the result, and send, commit and abort through it.',
    },
    uselessCallback: {
      problem: '{{client}} never calls a function passed to {{method}}, so the transaction stays open.',
      help: 'Await the call and use the transaction that it returns.',
    },
    ignoredCallback: {
      problem: '{{client}} never calls a function passed to {{method}}.',
      help: 'Await the promise that it returns instead.',
    },
    noPromise: {
      problem: '{{client}} reports the result of {{method}} to a callback and returns no promise.',
      help: 'Pass a callback, or promisify the method.',
    },
    foreignMethod: {
      problem: '{{client}} has no {{method}} on this object.',
      help: '{{advice}}',
    },
    arguments: {
      problem: '{{client}} expects different arguments here.',
      help: '{{advice}}',
    },
    missingProperty: {
      problem: 'There is no `{{absent}}` on that object, so {{method}} gets `undefined`.',
      help: '{{advice}}',
    },
    unimplemented: {
      problem: '{{client}} does not implement {{method}}, so this always throws.',
      help: 'Send `String(BigInt(message.offset) + 1n)` as the offset, for the last record of this transaction.',
    },
    noGroup: {
      problem: '`consumerGroupId` has no value here, so {{method}} fails.',
      help: 'Pass the `groupId` that the consumer was created with.',
    },
  },
  fixes: ['rename'],
  kinds: ['invalid-call'],
  message(finding) {
    const { method, absent, advice } = finding.quoted ?? {};
    return {
      messageId: absent === undefined ? MESSAGE_IDS[finding.detail] : 'missingProperty',
      data: {
        ...(method !== undefined && { method: `\`${method}()\`` }),
        // The check leaves the advice empty if the client has no method for that operation.
        ...(advice === '' && { advice: 'Remove the call.' }),
      },
    };
  },
  candidates: ownMethod,
});
