/* Runs a small application on a producer with the Java client's API and states, under one fault. */
import { plainProgram } from '../../../../harness/oracle/program.ts';

export type Files = Readonly<Record<string, string>>;

/** The errors of each fault. Each is raised by the first call of its method. */
const ERRORS = {
  none: {},
  'a send that times out, and arrives': { send: 'TimeoutException' },
  'an abortable send': { send: 'TransactionAbortableException' },
  'an unknown error': { send: 'UnknownServerException' },
  'a commit that times out, and succeeds': { commitTransaction: 'TimeoutException' },
  'an abort that times out': { send: 'TransactionAbortableException', abortTransaction: 'TimeoutException' },
  'an abort that asks for another': {
    send: 'TransactionAbortableException',
    abortTransaction: 'RefusedAbort',
  },
  'an invoice that cannot be serialised': {},
} satisfies Record<string, Readonly<Record<string, string>>>;

export type Fault = keyof typeof ERRORS;
export const FAULTS = Object.keys(ERRORS) as Fault[];

export interface Outcome {
  /** The numbers of the committed invoices, in order. */
  readonly committed: number[];
  /** The process has crashed or exited, or its consumer has given up. */
  isStopped: boolean;
}

interface Invoice {
  readonly number: number;
  readonly total: number | bigint;
}

type Work = (invoice: Invoice) => Promise<unknown>;

function producerFactory(fault: Fault, outcome: Outcome): () => object {
  const pending = new Map<string, string>(Object.entries(ERRORS[fault]));
  return () => {
    let state = 'ready';
    let records: number[] = [];
    /** `act` gets the name of the error that the call will raise, and returns the next state. */
    const method =
      (name: string, states: readonly string[], act: (error?: string, value?: string) => string) =>
      async (record?: { value: string }): Promise<void> => {
        await Promise.resolve();
        if (outcome.isStopped || !states.includes(state)) throw new Error(`${name} in state ${state}`);
        const error = pending.get(name);
        pending.delete(name);
        state = act(error, record?.value);
        if (error) {
          throw Object.assign(new Error(error), {
            name: error,
            method: name,
            isTxnRequiresAbort: error === 'RefusedAbort',
          });
        }
      };
    return {
      beginTransaction: method('beginTransaction', ['ready'], () => {
        records = [];
        return 'open';
      }),
      send: method('send', ['open'], (error, value = '') => {
        records.push((JSON.parse(value) as Invoice).number);
        return error === undefined || error === 'TimeoutException' ? 'open' : 'must abort';
      }),
      commitTransaction: method('commitTransaction', ['open'], (error) => {
        outcome.committed.push(...records);
        return error ? 'in doubt' : 'ready';
      }),
      abortTransaction: method('abortTransaction', ['open', 'must abort'], (error) =>
        error === 'RefusedAbort' ? 'must abort' : error ? 'in doubt' : 'ready',
      ),
      close: () => Promise.resolve(void (state = 'closed')),
    };
  };
}

/** The libraries that call the application. Each adds its run to `runs`. */
function hostsOf(invoices: readonly Invoice[], outcome: Outcome, runs: Promise<void>[]): object {
  /** Stops the process once an invoice has failed `attempts` times. */
  async function deliver(work: Work, attempts: number): Promise<void> {
    for (const invoice of invoices) {
      let failures = 0;
      const fails = (): Promise<boolean> =>
        work(invoice).then(
          () => false,
          () => true,
        );
      while (!outcome.isStopped && (await fails())) outcome.isStopped ||= ++failures === attempts;
    }
  }
  // A library that drops the promise of its callback crashes on the first rejection.
  const schedule = (work: Work): number => runs.push(deliver(work, 1));
  return {
    schedule,
    consume: (work: Work) => runs.push(deliver(work, 3)),
    Job: function Job({ onTick }: { onTick: Work }) {
      schedule(onTick);
    },
    socket: Object.defineProperty({}, 'onmessage', { set: schedule }),
  };
}

/** Runs `main.js`, which gets three invoices from a host. */
export async function play(files: Files, fault: Fault): Promise<Outcome> {
  const outcome: Outcome = { committed: [], isStopped: false };
  const runs: Promise<void>[] = [];
  const invoices = [1, 2, 3].map((number) => ({
    number,
    total: number === 1 && fault === 'an invoice that cannot be serialised' ? 10n : 10,
  }));
  const packages: Readonly<Record<string, object>> = {
    'java-style-client': { createProducer: producerFactory(fault, outcome) },
    hosts: hostsOf(invoices, outcome, runs),
  };
  const ignore = (): void => undefined;
  function load(specifier: string): object {
    const name = specifier.replace('./', '');
    const text = files[name];
    if (text === undefined) return packages[specifier] ?? {};
    const { exports, done } = plainProgram(name, text).instantiate({
      require: load,
      process: { exit: () => (outcome.isStopped = true) },
      console: { warn: ignore, error: ignore },
    });
    runs.push(done);
    return exports;
  }
  load('./main.js');
  await Promise.all(runs);
  return outcome;
}

/** What has become worse. The first invoice meets the fault, so it may fail. */
export function harmOf(before: Outcome, after: Outcome): string[] {
  const copies = ({ committed }: Outcome): number => committed.length - new Set(committed).size;
  const isLost = (number: number): boolean => number > 1 && !after.committed.includes(number);
  return [
    ...(after.isStopped && !before.isStopped ? ['stops'] : []),
    ...(before.committed.some(isLost) ? ['loses later records'] : []),
    ...(copies(after) > copies(before) ? ['duplicates a record'] : []),
  ];
}
