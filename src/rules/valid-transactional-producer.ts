/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/invalid-producer.ts
 */
import { requiredSetting } from '../fixes/rules/valid-transactional-producer.ts';
import { createRule } from './create-rule.ts';

const MESSAGE_IDS = {
  'no-id': 'noId',
  'random-id': 'randomId',
  'random-by-default': 'randomByDefault',
  'misplaced-id': 'misplacedId',
  setting: 'setting',
  'fenced-on-restart': 'fencedOnRestart',
  'long-timeout': 'longTimeout',
} as const;

const GIVE_ID = 'Give each instance its own id, which stays the same across restarts{{andSet}}.';

export const validTransactionalProducer = createRule({
  name: 'valid-transactional-producer',
  meta: {
    fixable: 'code', // with the setting `unsafeFixes`
    docs: {
      description: 'require a stable transactional id and the settings that transactions need',
      preset: 'strict',
    },
  },
  messages: {
    noId: {
      problem: 'This producer begins transactions but has no transactional id, so they cannot start.',
      help: `${GIVE_ID} Use another producer for sends outside a transaction.`,
    },
    randomId: {
      problem:
        'This transactional id changes on every start, so an earlier instance is never fenced and its open transaction blocks consumers.',
      help: GIVE_ID,
    },
    randomByDefault: {
      problem:
        '{{client}} generates a random transactional id by default, so an earlier instance is never fenced.',
      help: GIVE_ID,
    },
    misplacedId: {
      problem: '{{client}} does not read the transactional id from `{{setting}}`.',
      help: 'Name it `{{key}}`{{andSet}}.',
    },
    setting: {
      problem: '{{client}} documents `{{setting}}: {{value}}` as required for transactions.',
      help: 'Set that in the producer options.',
    },
    fencedOnRestart: {
      problem:
        'Once this transactional id has been used, the broker refuses every new {{client}} producer with PRODUCER_FENCED, as after a restart.',
      help: 'Set `{{settings}}` in the producer options.',
    },
    longTimeout: {
      problem:
        '`{{setting}}` is above the transaction timeout of {{limit}} ms, so {{client}} refuses to connect this producer.',
      help: 'Remove the setting, or raise `transaction.timeout.ms`.',
    },
  },
  fixes: ['setAll', 'setRequired'],
  kinds: ['invalid-producer'],
  message: ({ detail, quoted }) => ({
    messageId: MESSAGE_IDS[detail],
    data: { andSet: quoted?.['further'] ? `, and set \`${quoted['further']}\`` : '' },
  }),
  candidates: requiredSetting,
});
