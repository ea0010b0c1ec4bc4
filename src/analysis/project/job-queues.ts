/* The job queues that are modelled. models/frameworks.ts lists the calls that register their handlers. */

/** Options that make a queue run several jobs at once, if all of them are above one. */
interface Concurrency {
  readonly options: readonly string[];
  /** The release that has removed them. */
  readonly before?: string;
}

/** How a job queue gets its handler, and reports that the handler has failed. */
export interface JobQueue {
  readonly packages: readonly string[];
  /** The option that holds the handler, if it is no argument of its own. */
  readonly option?: string;
  /** The names of the events, if it has any, and of the decorators that listen to them. */
  readonly failures?: RegExp;
  /** The packages of its objects and base classes. */
  readonly emitters: RegExp;
  /** The methods of a job that reject when it fails. */
  readonly waits?: RegExp;
  /** Without any of these, it runs one job at a time. */
  readonly concurrency?: readonly Concurrency[];
  /** Instead, it delivers as many jobs at once as `channel.prefetch(count)` allows, and by default all. */
  readonly hasPrefetch?: true;
  /** The concurrencies of a queue's handlers add up, and any of them may use the sum. */
  readonly sharesSlots?: true;
}

const SQS = { packages: ['sqs-consumer'], emitters: /sqs-consumer/ };

const BULLMQ = {
  packages: ['bull', 'bullmq'],
  emitters: /bull|^@nestjs/,
  failures: /^(?:global:)?failed$|^On\w+(?:Failed|Event)$/,
  waits: /^(?:finished|waitUntilFinished)$/,
  concurrency: [{ options: ['concurrency'] }],
};

export const JOB_QUEUES = {
  bullmq: BULLMQ,
  bull: { ...BULLMQ, sharesSlots: true },
  pgBoss: {
    packages: ['pg-boss'],
    emitters: /pg-boss/,
    concurrency: [
      { options: ['localConcurrency'] },
      { options: ['teamSize', 'teamConcurrency'], before: '10' },
    ],
  },
  agenda: { packages: ['agenda'], emitters: /agenda/, failures: /^(?:fail|complete|retry)\b/ },
  sqs: {
    ...SQS,
    failures: /^processing_error$/,
    option: 'handleMessage',
    concurrency: [{ options: ['batchSize'] }],
  },
  sqsBatch: { ...SQS, failures: /^error$/, option: 'handleMessageBatch' },
  amqp: { packages: ['amqplib'], emitters: /amqplib/, hasPrefetch: true },
} satisfies Record<string, JobQueue>;

const QUEUES: readonly JobQueue[] = Object.values(JOB_QUEUES);

/** Whether a package's workers report a failed job as an event. */
export const isQueuePackage = (name: string): boolean =>
  QUEUES.some(({ packages, failures }) => failures !== undefined && packages.includes(name));

/** The name in `.on('failed'`, `once(worker, 'failed'` or `@OnQueueFailed`. */
const EVENT = /(?:(?:\bon|\bonce|Listener)\(\s*(?:[\w$.]+,\s*)?['"`]|@)([\w:]+)/g;
const METHOD = /\.(\w+)\(/g;

/**
 * Whether a library's function only tells the broker what has become of one message, as `channel.nack()`
 * does.
 */
export const settlesMessage = (name: string): boolean => /^amqplib\b.*\.(?:ack|nack|reject)$/.test(name);

/** The two names of amqplib's method that limits a channel's unacknowledged messages. */
export const PREFETCH = /^(?:prefetch|qos)$/;

/** Whether a source text may listen to the failures of a queue, wait for a job, or set a prefetch count. */
export function mayWatchJobs(code: string): boolean {
  if (/\.(?:prefetch|qos)\(/.test(code)) return true;
  const namesOf = (pattern: RegExp): string[] => Array.from(code.matchAll(pattern), ([, name = '']) => name);
  const events = namesOf(EVENT);
  return QUEUES.some(({ packages, failures, waits }) => {
    // Too many files listen to 'error', so only those that name the package count.
    if (failures?.test('error')) return packages.some((name) => code.includes(name));
    return (
      events.some((name) => failures?.test(name)) ||
      (waits && namesOf(METHOD).some((name) => waits.test(name)))
    );
  });
}
