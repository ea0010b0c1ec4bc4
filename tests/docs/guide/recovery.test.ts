/* The programs of docs/recovery.md, with the real producer of kafkajs on brokers in memory. */
import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import type { Message, Producer } from 'kafkajs';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { profileOf } from '../../../src/clients/index.ts';
import { checked } from '../../harness/checked.ts';
import { project } from '../../harness/temporary-project.ts';
import { fakes } from '../../harness/oracle/fakes/index.ts';
import { compiledProgram } from '../../harness/oracle/program.ts';
import { run } from '../../harness/oracle/run.ts';
import type { Fault as InjectedError } from '../../harness/oracle/trace.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import {
  KafkajsCluster,
  MESSAGE_TOO_LARGE,
  NETWORK_EXCEPTION,
  REQUEST_TIMED_OUT,
} from '../../harness/runner/kafkajs-cluster.ts';

const PAGE = readFileSync(new URL('../../../docs/recovery.md', import.meta.url), 'utf8');

/** For a shared producer, the page refers to the publisher recipe. */
const codeUnder = (heading: string): string =>
  heading === 'A shared producer'
    ? recipeSource('kafkajs', 'publisher')
    : (blocksUnder(PAGE, heading)[0]?.code ?? '');

const TOPIC_AUTHORIZATION_FAILED = 29;

/** What the programs export. Each has only some of it. */
interface Program {
  publish(records: Message[]): Promise<void>;
  close(): Promise<void>;
  handle(...args: [Producer, payload: object] | [payload: object]): Promise<void>;
  pending: Message[];
  flush(): Promise<void>;
  exportRows(producer: Producer, rows: object[], cursor: { save(id: string): void }): Promise<void>;
}

class Service {
  readonly cluster = new KafkajsCluster();
  /** The producers whose `connect()` was called, and that have not been disconnected since. */
  readonly open = new Set<Producer>();
  readonly program = {} as Program;
  refusesConnections = false;
  exitCode: number | undefined;

  constructor(heading: string) {
    this.load(codeUnder(heading));
  }

  /** Runs a module in this process. It can import what the earlier ones export. */
  load(source: string): void {
    const code = ts.transpile(source, { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 });
    const producer = (): Producer => this.producer();
    const globals = {
      exports: this.program,
      console: { error: () => undefined },
      process: { exit: (exitCode: number) => (this.exitCode = exitCode) },
      require: () => ({
        ...this.program,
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
    const records = values.map((value) => ({ key: '0', value }));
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

describe('A shared producer', () => {
  it.each(FAULTS)('rejects after $name, and commits the next records once', async ({ start, commits }) => {
    const service = new Service('A shared producer');
    await service.publish('a');
    start(service);

    expect(await service.publish('b', 'c')).toBe('rejected');
    expect(service.open.size).toBe(0);

    service.endFaults();

    expect(await service.publish('d', 'e')).toBe('resolved');
    expect(service.values).toEqual(commits ? ['a', 'b', 'c', 'd', 'e'] : ['a', 'd', 'e']);
  });

  it('works again after an outage in which the connect, and then the begin, have failed', async () => {
    const service = new Service('A shared producer');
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

describe('Records in a shared array', () => {
  const recordOf = (value: string): Message => ({ key: '0', value });

  function serviceWith(...values: string[]): Service {
    const service = new Service('A shared producer');
    service.load(codeUnder('Records in a shared array'));
    service.program.pending.push(...values.map(recordOf));
    return service;
  }

  it('keeps a record that arrives during the transaction, and sends none twice if calls overlap', async () => {
    const { program, cluster } = serviceWith('a', 'b');
    const flushed = [program.flush(), program.flush()];
    program.pending.push(recordOf('c'));
    await Promise.all(flushed);

    expect(program.pending).toEqual([recordOf('c')]);

    await program.flush();

    expect(cluster.committed).toEqual(['orders 0 a', 'orders 0 b', 'orders 0 c']);
  });

  it.each(FAULTS)(
    'loses no record after $name, and doubles only a commit in doubt',
    async ({ start, commits }) => {
      const service = serviceWith('a');
      start(service);

      await expect(service.program.flush()).rejects.toThrow();

      service.endFaults();
      service.program.pending.push(recordOf('b'));
      await service.program.flush();

      expect([service.values, service.program.pending]).toEqual([commits ? ['a', 'a', 'b'] : ['a', 'b'], []]);
    },
  );
});

describe('A send that always fails', () => {
  const HEADING = 'A send that always fails';
  const DEAD_LETTER = ['payments-rejected 1 orders:0:41', 'orders 0 42'];

  const consume = (service: Service, offset = '41'): Promise<void> =>
    service.program.handle({ topic: 'orders', partition: 0, message: { offset, key: '0', value: offset } });

  /** Starts a process in which the broker refuses the first send. A fault starts after that send. */
  function restartRefusing(service: Service, code: number, fault?: Fault): void {
    service.endFaults();
    service.load(codeUnder(HEADING));
    service.cluster.prepare = () => {
      service.cluster.prepare = () => {
        fault?.start(service);
        return undefined;
      };
      return code;
    };
  }

  it.each(FAULTS)('exits after $name, and has one output after the restart', async ({ start }) => {
    const service = new Service(HEADING);
    start(service);
    await consume(service);

    expect(service.exitCode).toBe(1);

    service.endFaults();
    service.load(codeUnder(HEADING));
    if (!service.cluster.committed.includes('orders 0 42')) await consume(service);

    expect(service.cluster.committed).toEqual(['payments 0 41', 'orders 0 42']);
  });

  it('commits a dead letter for a record that is too large, and goes on with one producer', async () => {
    const service = new Service(HEADING);
    restartRefusing(service, MESSAGE_TOO_LARGE);
    await consume(service);
    await consume(service, '42');

    expect([service.exitCode, service.open.size]).toEqual([undefined, 1]);
    expect(service.cluster.committed).toEqual([...DEAD_LETTER, 'payments 0 42', 'orders 0 43']);
  });

  it('exits for a denied topic, and commits nothing', async () => {
    const service = new Service(HEADING);
    restartRefusing(service, TOPIC_AUTHORIZATION_FAILED);
    await consume(service);

    expect([service.exitCode, service.cluster.committed]).toEqual([1, []]);
  });

  it('sets the record aside if a denied topic is listed', async () => {
    const service = new Service(HEADING);
    restartRefusing(service, TOPIC_AUTHORIZATION_FAILED);
    service.load(codeUnder(HEADING).replace('MESSAGE_TOO_LARGE', 'TOPIC_AUTHORIZATION_FAILED'));
    await consume(service);

    expect([service.exitCode, service.cluster.committed]).toEqual([undefined, DEAD_LETTER]);
  });

  it.each(FAULTS)(
    'exits if the dead letter meets $name, and has it once after the restart',
    async (fault) => {
      const service = new Service(HEADING);
      restartRefusing(service, MESSAGE_TOO_LARGE, fault);
      await consume(service);

      expect([service.exitCode, service.cluster.committed]).toEqual([1, fault.commits ? DEAD_LETTER : []]);

      restartRefusing(service, MESSAGE_TOO_LARGE);
      if (!fault.commits) await consume(service);

      expect(service.cluster.committed).toEqual(DEAD_LETTER);
    },
  );
});

describe('Progress in a cursor of your own', () => {
  const code = codeUnder('Progress in a cursor of your own');

  describe("with Confluent's client", () => {
    const program = compiledProgram(
      'job.js',
      `${code}
      export async function main(cursor) {
        const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['kafka:9092'] } });
        const producer = kafka.producer({ kafkaJS: { transactionalId: 'orders-0' } });
        await producer.connect();
        await exportRows(producer, [{ id: '7', value: 'a' }], cursor);
      }`,
    );
    const errorsOf = (operation: 'send' | 'commit'): InjectedError[] =>
      profileOf('confluent')
        .variantsOf(operation, 'promise')
        .map((variant) => ({ operation, occurrence: 1, repeats: 'once', variant }));
    const ERR__TIMED_OUT = -185;
    const timeouts = errorsOf('commit').filter(
      ({ variant }) =>
        variant.row === 'TimeoutException' && variant.layers[0].fields['code'] === ERR__TIMED_OUT,
    );

    /** The sends and commits of a run, the ids that it has saved, and its exit code. */
    async function outcomeOf(
      fault: InjectedError,
    ): Promise<{ calls: string[]; saved: string[]; exitCode: unknown }> {
      const saved: string[] = [];
      const { events, exit } = await run(program, fakes, {
        faults: [fault],
        driver: {
          drive(exports, running) {
            const main = exports['main'] as (cursor: object) => unknown;
            running.call('main', () => main({ save: (id: string) => saved.push(id) }));
          },
        },
      });
      const calls = events
        .filter(({ operation }) => operation === 'send' || operation === 'commit')
        .map(({ operation, outcome }) => `${operation} ${outcome}`);
      return { calls, saved, exitCode: exit?.code };
    }

    it('repeats a commit that has timed out, without sending again', async () => {
      expect(timeouts).not.toEqual([]);
      for (const fault of timeouts) {
        expect(await outcomeOf(fault)).toEqual({
          calls: ['send ok', 'commit failed', 'commit ok'],
          saved: ['7'],
        });
      }
    });

    it('exits after the third timeout', async () => {
      expect(timeouts).not.toEqual([]);
      for (const fault of timeouts) {
        expect(await outcomeOf({ ...fault, repeats: 'always' })).toEqual({
          calls: ['send ok', 'commit failed', 'commit failed', 'commit failed'],
          saved: [],
          exitCode: 1,
        });
      }
    });

    it.each(['send', 'commit'] as const)(
      'exits without saving the cursor, whatever %s keeps raising',
      async (operation) => {
        expect(errorsOf(operation)).not.toEqual([]);
        for (const fault of errorsOf(operation)) {
          expect(await outcomeOf({ ...fault, repeats: 'always' }), fault.variant.row).toMatchObject({
            saved: [],
            exitCode: 1,
          });
        }
      },
    );
  });

  it.each(FAULTS)(
    "with kafkajs's publisher recipe, doubles only a commit in doubt after $name",
    async ({ start, commits }) => {
      const service = new Service('A shared producer');
      const publishRows = 'await exports.publish(rows.map(({ id, value }) => ({ key: id, value })));';
      service.load(code.replace(/const transaction[^]*?(?=await cursor)/, publishRows));
      const saved: string[] = [];
      const runJob = async (): Promise<void> => {
        const producer = service.producer();
        await producer.connect();
        await service.program.exportRows(producer, [{ id: '0', value: 'a' }], {
          save: (id) => saved.push(id),
        });
      };
      start(service);
      await runJob();

      expect([service.exitCode, saved]).toEqual([1, []]);

      service.endFaults();
      await runJob();

      expect([service.values, saved]).toEqual([commits ? ['a', 'a'] : ['a'], ['0']]);
    },
  );
});

describe('in a service that calls them', () => {
  const CONSUMER = `import { Kafka } from 'kafkajs';
    import { handle } from './example.js';
    const consumer = new Kafka({ brokers: ['kafka:9092'] }).consumer({ groupId: 'payments' });
    await consumer.run({ autoCommit: false, eachMessage: handle });`;

  it.each([
    [
      'Records in a shared array',
      `import { flush } from './example.js';
      setInterval(() => flush().catch(console.error), 1000);`,
    ],
    ['A send that always fails', CONSUMER],
    [
      'Progress in a cursor of your own',
      `import { KafkaJS } from '@confluentinc/kafka-javascript';
      import { cursor } from 'database';
      import { exportRows } from './example.js';
      const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'orders-0' });
      await producer.connect();
      for await (const rows of cursor.batches()) await exportRows(producer, rows, cursor);`,
    ],
  ])('"%s" gets no report or note', async (heading, main) => {
    const { reports, notes, coverage } = await checked(
      project({
        'package.json': '{ "dependencies": { "kafkajs": "2", "@confluentinc/kafka-javascript": "1" } }',
        'publisher.ts': codeUnder('A shared producer'),
        'example.js': codeUnder(heading),
        'main.js': main,
      }),
    );

    expect([reports, notes]).toEqual([[], []]);
    expect(coverage.map(({ file }) => file)).toContain('main.js');
  });
});
