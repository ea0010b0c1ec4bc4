/* The job queues that are modelled. models/frameworks.ts lists the calls that register their handlers. */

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
  /** A number among its arguments, or the option `concurrency`, says how many jobs run at once. */
  readonly takesConcurrency?: boolean;
}

const SQS = { packages: ['sqs-consumer'], emitters: /sqs-consumer/ };

export const JOB_QUEUES = {
  bull: {
    packages: ['bull', 'bullmq'],
    emitters: /bull|^@nestjs/,
    failures: /^(?:global:)?failed$|^On\w+(?:Failed|Event)$/,
    waits: /^(?:finished|waitUntilFinished)$/,
    takesConcurrency: true,
  },
  pgBoss: { packages: ['pg-boss'], emitters: /pg-boss/ },
  agenda: { packages: ['agenda'], emitters: /agenda/, failures: /^(?:fail|complete|retry)\b/ },
  sqs: { ...SQS, failures: /^processing_error$/, option: 'handleMessage' },
  sqsBatch: { ...SQS, failures: /^error$/, option: 'handleMessageBatch' },
} satisfies Record<string, JobQueue>;

const QUEUES: readonly JobQueue[] = Object.values(JOB_QUEUES);

/** Whether a package's workers report a failed job as an event. */
export const isQueuePackage = (name: string): boolean =>
  QUEUES.some(({ packages, failures }) => failures !== undefined && packages.includes(name));

/** The name in `.on('failed'`, `once(worker, 'failed'` or `@OnQueueFailed`. */
const EVENT = /(?:(?:\bon|\bonce|Listener)\(\s*(?:[\w$.]+,\s*)?['"`]|@)([\w:]+)/g;
const METHOD = /\.(\w+)\(/g;

/** Whether a source text may listen to the failures of a queue, or wait for a job. */
export function mayWatchJobs(code: string): boolean {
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
