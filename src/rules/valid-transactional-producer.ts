/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/invalid-producer.ts
 */
import { requiredSetting } from '../fixes/rules/valid-transactional-producer.js';
import { createRule } from './create-rule.js';

const MESSAGE_IDS = {
  'no-id': 'noId',
  'random-id': 'randomId',
  'random-by-default': 'randomByDefault',
  'misplaced-id': 'misplacedId',
  setting: 'setting',
  'fenced-on-restart': 'fencedOnRestart',
  'long-timeout': 'longTimeout',
} as const;

export const validTransactionalProducer = createRule({
  name: 'valid-transactional-producer',
  meta: {
    docs: {
      description: 'require a stable transactional id and the settings that transactions need',
      preset: 'strict',
    },
  },
  messages: {
    noId: {
      problem: 'This producer begins transactions but has no transactional id, so they cannot start.',
      help: 'Give each instance its own id, which stays the same across restarts.',
    },
    randomId: {
      problem:
        'This transactional id changes on every start, so an earlier instance is never fenced and its open transaction blocks consumers.',
      help: 'Give each instance its own id, which stays the same across restarts.',
    },
    randomByDefault: {
      problem:
        '{{client}} generates a random transactional id by default, so an earlier instance is never fenced.',
      help: 'Give each instance its own id, which stays the same across restarts, and set `producerId: -1n, producerEpoch: -1`.',
    },
    misplacedId: {
      problem: '{{client}} does not read the transactional id from `{{setting}}`.',
      help: '{{advice}}',
    },
    setting: {
      problem: '{{client}} documents `{{setting}}: {{value}}` as required for transactions.',
      help: 'Set that in the producer options.',
    },
    fencedOnRestart: {
      problem:
        'Once this transactional id has been used, the broker refuses every new {{client}} producer with PRODUCER_FENCED, as after a restart.',
      help: 'Set `{{settings}}`.',
    },
    longTimeout: {
      problem:
        '`{{setting}}` is above the transaction timeout of {{limit}} ms, so {{client}} refuses to connect this producer.',
      help: 'Remove the setting, or raise `transaction.timeout.ms`.',
    },
  },
  fixes: {
    setAll: 'Set `{{settings}}`.{{remaining}}',
    setRequired: 'Set `{{setting}}: {{value}}`.{{remaining}}',
  },
  kinds: ['invalid-producer'],
  message: ({ detail }) => ({ messageId: MESSAGE_IDS[detail] }),
  candidates: requiredSetting,
});
