/* The programs of docs/recovery.md, with the real producer of kafkajs on brokers in memory. */
import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import type { Producer, ProducerRecord } from 'kafkajs';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { blocksUnder } from '../manual/rule-documents.js';
import { KafkajsCluster, NETWORK_EXCEPTION, REQUEST_TIMED_OUT } from '../runner/kafkajs-cluster.js';

const PAGE = readFileSync(new URL('../../docs/recovery.md', import.meta.url), 'utf8');

interface Program {
  publish(records: ProducerRecord[]): Promise<void>;
  close(): Promise<void>;
  handle(producer: Producer, payload: object): Promise<void>;
}

class Service {
  readonly cluster = new KafkajsCluster();
  /** The producers whose `connect()` was called, and that have not been disconnected since. */
  readonly open = new Set<Producer>();
  readonly program = {} as Program;
  refusesConnections = false;
  exitCode: number | undefined;

  constructor(heading: string) {
    const source = blocksUnder(PAGE, heading)[0]?.code ?? '';
    const code = ts.transpile(source, { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 });
    const producer = (): Producer => this.producer();
    const globals = {
      exports: this.program,
      console: { error: () => undefined },
      process: { exit: (exitCode: number) => (this.exitCode = exitCode) },
      require: () => ({
        Kafka: class {
          producer = producer;
        },
      }),
    };
    Reflect.apply(compileFunction(code, Object.keys(globals)), undefined, Object.values(globals));
  }

  producer(): Producer {
    const real = this.cluster.producer();
    const producer: Producer = {
      ...real,
      connect: () => {
        this.open.add(producer);
        return this.refusesConnections ? Promise.reject(new Error('No connection')) : real.connect();
      },
      disconnect: () => {
        this.open.delete(producer);
        return real.disconnect();
      },
    };
    return producer;
  }

  /** Publishes each value with a send of its own, in one transaction. */
  publish(...values: string[]): Promise<'resolved' | 'rejected'> {
    const records = values.map((value) => ({ topic: 'orders', messages: [{ key: '0', value }] }));
    return this.program.publish(records).then(
      () => 'resolved',
      () => 'rejected',
    );
  }

  get values(): (string | undefined)[] {
    return this.cluster.committed.map((record) => record.split(' ')[2]);
  }

  endFaults(): void {
    this.cluster.receive = this.cluster.respond = () => undefined;
    this.refusesConnections = false;
  }
}

interface Fault {
  readonly name: string;
  readonly start: (service: Service) => void;
  /** The broker commits the transaction, although the client gets an error. */
  readonly commits?: true;
}

const failing =
  (code: number, ...requests: string[]) =>
  (request: string) =>
    requests.includes(request) ? code : undefined;

const FAULTS: readonly Fault[] = [
  {
    name: 'a send that was not written',
    start: ({ cluster }) => (cluster.receive = failing(REQUEST_TIMED_OUT, 'produce')),
  },
  {
    name: 'a send whose response was lost',
    start: ({ cluster }) => (cluster.respond = failing(NETWORK_EXCEPTION, 'produce')),
  },
  {
    name: 'a failed send and a failed abort',
    start: ({ cluster }) => {
      cluster.respond = failing(REQUEST_TIMED_OUT, 'produce');
      cluster.receive = failing(NETWORK_EXCEPTION, 'end');
    },
  },
  {
    name: 'a commit that did not arrive',
    start: ({ cluster }) => (cluster.receive = failing(NETWORK_EXCEPTION, 'end')),
  },
  {
    name: 'a commit whose response was lost',
    start: ({ cluster }) => (cluster.respond = failing(NETWORK_EXCEPTION, 'end')),
    commits: true,
  },
  {
    name: 'fencing',
    start: ({ cluster }) => {
      cluster.receive = (request) => {
        if (request === 'end') cluster.fence();
        return undefined;
      };
    },
  },
];

describe.each(['A shared producer', 'A producer for each call'])('%s', (heading) => {
  it.each(FAULTS)('rejects after $name, and commits the next records once', async ({ start, commits }) => {
    const service = new Service(heading);
    await service.publish('a');
    start(service);

    expect(await service.publish('b', 'c')).toBe('rejected');
    expect(service.open.size).toBe(0);

    service.endFaults();

    expect(await service.publish('d', 'e')).toBe('resolved');
    expect(service.values).toEqual(commits ? ['a', 'b', 'c', 'd', 'e'] : ['a', 'd', 'e']);
  });

  it('works again after an outage in which the connect, and then the begin, have failed', async () => {
    const service = new Service(heading);
    service.refusesConnections = true;
    const outcomes = [await service.publish('a'), await service.publish('b')];
    service.endFaults();
    service.cluster.receive = failing(NETWORK_EXCEPTION, 'init');
    outcomes.push(await service.publish('c'));
    service.endFaults();
    outcomes.push(await service.publish('d'));

    expect(outcomes).toEqual(['rejected', 'rejected', 'rejected', 'resolved']);
    expect(service.values).toEqual(['d']);
  });
});

describe('A shared producer', () => {
  it('commits two calls at once in turn, with one producer', async () => {
    const service = new Service('A shared producer');

    expect(await Promise.all([service.publish('a', 'b'), service.publish('c')])).toEqual([
      'resolved',
      'resolved',
    ]);
    expect([service.values, service.cluster.producers]).toEqual([['a', 'b', 'c'], 1]);
  });

  it.each(FAULTS)('gives a waiting call a new producer after $name', async ({ start, commits }) => {
    const service = new Service('A shared producer');
    start(service);
    const first = service.publish('a').finally(() => {
      service.endFaults();
    });

    expect(await Promise.all([first, service.publish('b')])).toEqual(['rejected', 'resolved']);
    expect([service.values, service.cluster.producers]).toEqual([commits ? ['a', 'b'] : ['b'], 2]);
  });

  it('finishes the waiting calls at shutdown, refuses later ones, and leaves no producer open', async () => {
    const service = new Service('A shared producer');
    const waiting = [service.publish('a'), service.publish('b')];
    const closed = service.program.close();
    const late = service.publish('c');
    await closed;

    expect([service.values, service.open.size]).toEqual([['a', 'b'], 0]);
    expect(await Promise.all([...waiting, late])).toEqual(['resolved', 'resolved', 'rejected']);
  });
});

describe('A consumer', () => {
  /** Handles the record at offset 41 in a new process. */
  async function consume(service: Service, value: string): Promise<void> {
    const producer = service.producer();
    await producer.connect();
    const message = { offset: '41', key: '0', value };
    await service.program.handle(producer, { topic: 'orders', partition: 0, message });
  }

  it.each(FAULTS)('exits after $name, and has one output after the restart', async ({ start }) => {
    const service = new Service('A consumer');
    start(service);
    await consume(service, '{"amount":7}');

    expect(service.exitCode).toBe(1);

    service.endFaults();
    if (!service.cluster.committed.includes('orders 0 42')) await consume(service, '{"amount":7}');

    expect(service.cluster.committed).toEqual(['payments 0 7', 'orders 0 42']);
  });

  it('sets a bad record aside, and goes on', async () => {
    const service = new Service('A consumer');
    await consume(service, 'garbage');

    expect(service.exitCode).toBeUndefined();
    expect(service.cluster.committed).toEqual(['payments-rejected 0 garbage', 'orders 0 42']);
  });
});
