import { createRule } from './create-rule.js';

const MESSAGE_IDS = {
  requests: 'requests',
  partitions: 'partitions',
  ticks: 'ticks',
  calls: 'calls',
  consumers: 'consumers',
  'same-id': 'sameId',
  'two-runners': 'twoRunners',
} as const;

export const noConcurrentTransactions = createRule({
  name: 'no-concurrent-transactions',
  meta: {
    docs: {
      description: 'disallow transactions that can overlap on one producer',
      preset: 'recommended',
      warnsInRecommended: true,
    },
    messages: {
      requests:
        'Concurrent requests share this producer, which allows one open transaction at a time. Queue the transactions, so that each begins when the one before has ended.',
      partitions:
        'Partitions that are consumed concurrently share this producer, which allows one open transaction at a time. Use a producer per partition, or consume one partition at a time.',
      ticks:
        'A tick can start while the last one still has a transaction open on this producer. Skip or queue the tick, or schedule the next one when this one ends.',
      calls:
        'Concurrent calls share this producer, which allows one open transaction at a time. Await each transaction before the next, or send all records in one.',
      consumers:
        'Two consumers share this producer, which allows one open transaction at a time. Give each a producer with its own transactional id, or queue the transactions.',
      sameId:
        'Overlapping calls each create a producer or runner with the same transactional id, so they fence each other. Queue the calls on a shared one, or give each call its own id.',
      twoRunners:
        'This runner has the same transactional id as another one, so they keep fencing each other. Share one runner, or give each its own id.',
    },
  },
  kinds: ['concurrent'],
  message: ({ detail }) => ({ messageId: MESSAGE_IDS[detail] }),
});
