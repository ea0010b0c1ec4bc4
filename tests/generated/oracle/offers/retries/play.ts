/* Runs a generated retry, and lists what it does. */
import { promisify } from 'node:util';
import { variantTable } from '../../../../../src/analysis/domain/variants.ts';
import type { Operation } from '../../../../../src/taxonomy/index.ts';
import { errorOf } from '../../../../harness/oracle/fakes/error-of.ts';
import { fakes } from '../../../../harness/oracle/fakes/index.ts';
import { fingerprintOf } from '../../../../harness/oracle/fingerprint.ts';
import type { Program } from '../../../../harness/oracle/program.ts';
import { run, type Running } from '../../../../harness/oracle/run.ts';
import type { Fault, Recorder, Trace } from '../../../../harness/oracle/trace.ts';
import { CLIENTS, WRAPPER, type ClientName } from './clients.ts';

/**
 * A producer with the Java client's API. A call fails if the run injects a fault. It is refused after a
 * close, and so is a begin while a transaction is open.
 */
function wrapperOf(recorder: Recorder): object {
  const client = CLIENTS.kip1050.dialect.client;
  let [isOpen, isClosed] = [false, false];
  const method =
    (operation: Operation) =>
    (...args: readonly unknown[]): Promise<void> => {
      if (operation !== 'close' && (isClosed || (isOpen && operation === 'begin'))) {
        return Promise.reject(Object.assign(new Error('refused'), { name: 'IllegalStateException' }));
      }
      const records = [fingerprintOf(...args)];
      const event = recorder.begin({ client, operation, producer: 1, transaction: undefined, records });
      const fault = recorder.faultOf(event);
      if (!fault) {
        recorder.succeeded(event);
        isOpen = operation === 'begin' || (isOpen && operation !== 'commit' && operation !== 'abort');
        isClosed ||= operation === 'close';
        return Promise.resolve();
      }
      const error = errorOf(client, fault.variant);
      recorder.failed(event, error, fault);
      return Promise.reject(error);
    };
  return {
    KafkaProducer: class {
      initTransactions = method('init');
      beginTransaction = method('begin');
      send = method('send');
      commitTransaction = method('commit');
      abortTransaction = method('abort');
      close = method('close');
    },
  };
}

/** Each method records its call. `load` resolves to a value that can be sent. */
function applicationOf(recorder: Recorder): object {
  const method =
    (name: string) =>
    (...args: readonly unknown[]): unknown => {
      recorder.sideEffect('application', undefined, `app.${name}(${fingerprintOf(...args)})`);
      return name === 'load' ? Promise.resolve('loaded') : undefined;
    };
  const names = ['register', 'load', 'count', 'observe', 'unlock', 'release'];
  return Object.fromEntries(names.map((name) => [name, method(name)]));
}

function moduleOf(name: string, { recorder }: Running): object | undefined {
  if (name === WRAPPER) return wrapperOf(recorder);
  if (name === 'application') return applicationOf(recorder);
  return name === 'node:util' ? { promisify } : undefined;
}

function stepsOf({ events, sideEffects, entries, unhandled }: Trace): string[] {
  const calls = [
    ...events.map(({ operation, records, beganAt }) => ({
      at: beganAt,
      what: `${operation}(${records.join()})`,
    })),
    ...sideEffects,
  ];
  return [
    ...calls.sort((one, other) => one.at - other.at).map(({ what }) => what),
    ...entries.map(
      ({ name, outcome, value }) =>
        `${name} ${outcome} ${value instanceof Error ? value.message : fingerprintOf(value)}`,
    ),
    ...unhandled.map(() => 'unhandled rejection'),
  ];
}

/** A timeout of every call of an operation. */
export function timeoutsOf(name: ClientName, operation: Operation): Fault[] {
  const { client, style } = CLIENTS[name].dialect;
  return variantTable(client, operation, style)
    .variants.filter(({ row }) => row === 'TimeoutException')
    .map((variant) => ({ operation, occurrence: 1, repeats: 'always', variant }));
}

/**
 * The calls of the client and of the application in order, with their arguments, and then the results.
 *
 * @param orders - The function is called for each of them at once.
 */
export async function play(
  program: Program,
  isCancelled: boolean,
  faults: readonly Fault[] = [],
  orders: readonly string[] = ['order 1'],
): Promise<string[]> {
  const trace = await run(program, fakes, {
    faults,
    asksAlways: true,
    lineOf: () => undefined,
    driver: {
      moduleOf,
      drive(exports, running) {
        const entry = exports['run'] as (...args: readonly unknown[]) => unknown;
        for (const id of orders) running.call('run', () => entry({ id }, [], {}, isCancelled));
      },
    },
  });
  return stepsOf(trace);
}
