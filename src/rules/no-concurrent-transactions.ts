/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/concurrent.ts
 * - checks/usage/rival-runners.ts
 */
import type { DetailOf } from '../analysis/checks/finding-kind.ts';
import type { Finding } from '../analysis/result.ts';
import { createRule } from './create-rule.ts';
import { advice, askingFor, type Advice } from './messages/remedies.ts';

const MESSAGE_IDS = {
  requests: 'requests',
  partitions: 'partitions',
  ticks: 'ticks',
  stream: 'stream',
  jobs: 'jobs',
  calls: 'calls',
  consumers: 'consumers',
  'same-id': 'sameId',
  'two-runners': 'twoRunners',
} as const;

/** With a queue of transactions, each tick would read the same unsent rows and queue them again. */
const TIMER_ADVICE = {
  ticks: askingFor(
    'one-run-at-a-time',
    'Skip a tick while the previous run is in progress: set a flag before the run reads what to send, and clear it in a `finally` when the run has ended.',
  ),
  'within-run':
    'Within a run, await each transaction before you begin the next, and skip a tick while a run is in progress.',
  'other-callers':
    "Run all calls one at a time through one queue, including the code that reads what to send. A failed call must not stop the queue. Skip a tick until the timer's previous run has ended.",
};

const QUEUE = askingFor(
  'queue',
  'Run the transactions one at a time, through one queue that all callers of this producer share. A failed call must not stop the queue.',
);

const ADVICE: Readonly<Record<DetailOf<'concurrent'>, Advice>> = {
  requests: QUEUE,
  ticks: QUEUE,
  // A concurrency of 1 can keep the overlap: Bull adds up its named processors, and `prefetch(1)` limits
  // neither two consumers together nor one with `noAck`.
  jobs: QUEUE,
  stream: 'Read the stream with `for await`, and await each transaction inside the loop.',
  partitions:
    'Give each partition a producer with its own transactional id, or consume one partition at a time.',
  calls: 'Await each transaction before you begin the next.',
  consumers: askingFor(
    'queue',
    'Give each consumer a producer with its own transactional id, or run their transactions one at a time through one queue.',
  ),
  'same-id': askingFor(
    'queue',
    'Create only one, and run its transactions one at a time, through one queue that all callers share. A failed call must not stop the queue.',
  ),
  'two-runners': 'Share one runner, or give each its own id.',
};

const REMOVE_TIMEOUT =
  "Remove the queue's `timeout`: when it expires, the next transaction starts although this one is still open.";

const LIMIT_TO_ONE =
  "Set the concurrency of the limiter or queue to 1, and run all of this producer's transactions through that one.";

function adviceWithoutTimer({ detail, overlapSetting }: Finding<'concurrent'>): Advice {
  if (overlapSetting === 'timeout') return REMOVE_TIMEOUT;
  if (overlapSetting === 'limiter') return LIMIT_TO_ONE;
  return overlapSetting === 'stream' && detail === 'calls' ? ADVICE.stream : ADVICE[detail];
}

function adviceFor(finding: Finding<'concurrent'>): Advice {
  const { detail, timerOverlap, overlapSetting } = finding;
  const isAboutTimer = timerOverlap !== undefined && ['requests', 'ticks', 'same-id'].includes(detail);
  if (!isAboutTimer) return adviceWithoutTimer(finding);
  // Without its timeout, a queue still lets each tick add the same unsent rows.
  return overlapSetting === 'timeout'
    ? advice`${REMOVE_TIMEOUT} ${TIMER_ADVICE[timerOverlap]}`
    : TIMER_ADVICE[timerOverlap];
}

export const noConcurrentTransactions = createRule({
  name: 'no-concurrent-transactions',
  meta: {
    docs: {
      description: 'disallow transactions that can overlap on one producer',
      preset: 'recommended',
    },
  },
  messages: {
    requests: {
      problem: 'Concurrent requests share this producer, which allows one open transaction at a time.',
      help: '{{advice}}',
    },
    partitions: {
      problem:
        'Partitions that are consumed concurrently share this producer, which allows one open transaction at a time.',
      help: '{{advice}}',
    },
    ticks: {
      problem: 'The timer can fire while its previous run still has a transaction open on this producer.',
      help: '{{advice}}',
    },
    stream: {
      problem:
        'The stream can call its listener again while the previous call still has a transaction open on this producer.',
      help: '{{advice}}',
    },
    jobs: {
      problem: 'Concurrent jobs share this producer, which allows one open transaction at a time.',
      help: '{{advice}}',
    },
    calls: {
      problem: 'Concurrent calls share this producer, which allows one open transaction at a time.',
      help: '{{advice}}',
    },
    consumers: {
      problem: 'Two consumers share this producer, which allows one open transaction at a time.',
      help: '{{advice}}',
    },
    sameId: {
      problem:
        'Overlapping calls each create a producer or runner with the same transactional id, so they fence each other.',
      help: '{{advice}}',
    },
    twoRunners: {
      problem: 'This runner has the same transactional id as another one, so they keep fencing each other.',
      help: '{{advice}}',
    },
  },
  kinds: ['concurrent'],
  message: (finding) => ({
    messageId: MESSAGE_IDS[finding.detail],
    data: { advice: adviceFor(finding) },
  }),
});
