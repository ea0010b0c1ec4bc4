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
    messages: {
      noId: 'This producer begins transactions but has no transactional id. Set one that stays the same across restarts.',
      randomId:
        'This transactional id changes on every start, so an earlier instance is never fenced and its open transaction blocks consumers. Use an id that stays the same across restarts.',
      randomByDefault:
        '{{client}} generates a random transactional id by default, so an earlier instance is never fenced. Set a stable id, with `producerId: -1n, producerEpoch: -1`.',
      misplacedId: '{{client}} does not read the transactional id from `{{setting}}`. {{advice}}',
      setting:
        '{{client}} documents `{{setting}}: {{value}}` as required for transactions. Set that in the producer options.',
      fencedOnRestart:
        'Once this transactional id has been used, the broker refuses every new {{client}} producer with PRODUCER_FENCED, as after a restart. Set `{{settings}}`.',
      longTimeout:
        "`{{setting}}` is above the transaction's time-out of {{limit}} ms, so {{client}} refuses to connect this producer. Remove the setting, or raise `transaction.timeout.ms`.",
      setAll: 'Set `{{settings}}`.{{remaining}}',
      setRequired: 'Set `{{setting}}: {{value}}`.{{remaining}}',
    },
  },
  kinds: ['invalid-producer'],
  message: ({ detail }) => ({ messageId: MESSAGE_IDS[detail] }),
  candidates: requiredSetting,
});
