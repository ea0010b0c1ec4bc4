import { createRule } from './create-rule.js';
import { askingFor } from './messages/remedies.js';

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
  },
  messages: {
    requests: {
      problem: 'Concurrent requests share this producer, which allows one open transaction at a time.',
      help: askingFor('queue', 'Queue the transactions, so that each begins when the one before has ended.'),
    },
    partitions: {
      problem:
        'Partitions that are consumed concurrently share this producer, which allows one open transaction at a time.',
      help: 'Give each partition a producer with its own transactional id, or consume one partition at a time.',
    },
    ticks: {
      problem: 'The timer can fire while its previous run still has a transaction open on this producer.',
      help: askingFor('queue', 'Schedule each run when the previous one has ended, or queue the runs.'),
    },
    calls: {
      problem: 'Concurrent calls share this producer, which allows one open transaction at a time.',
      help: 'Await each transaction before you begin the next.',
    },
    consumers: {
      problem: 'Two consumers share this producer, which allows one open transaction at a time.',
      help: askingFor(
        'queue',
        'Give each a producer with its own transactional id, or queue the transactions.',
      ),
    },
    sameId: {
      problem:
        'Overlapping calls each create a producer or runner with the same transactional id, so they fence each other.',
      help: askingFor('queue', 'Share one between the calls, and queue their transactions.'),
    },
    twoRunners: {
      problem: 'This runner has the same transactional id as another one, so they keep fencing each other.',
      help: 'Share one runner, or give each its own id.',
    },
  },
  kinds: ['concurrent'],
  message: ({ detail }) => ({ messageId: MESSAGE_IDS[detail] }),
});
