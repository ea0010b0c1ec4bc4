/* Runs the code that `check` prints for recreating a producer. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { callbackify, promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { recreationExample } from '../../src/cli/check/recreation-example.js';
import type { ProducerApi } from '../../src/cli/check/result.js';
import { lint } from '../harness/lint.js';
import { blocksUnder, documentOf } from '../manual/rule-documents.js';
import { compiledProgram } from '../oracle/program.js';
import { checked, FLOATING, KAFKAJS } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

type Step = 'connect' | 'init' | 'begin' | 'send' | 'commit' | 'abort' | 'close';

class Broker {
  /** The steps that fail at present. */
  failing: readonly Step[] = [];
  readonly committed: string[] = [];
  readonly openProducers = new Set<StrictProducer>();
}

/** As unforgiving as any client: one failure breaks it for good, and it refuses a second open transaction. */
class StrictProducer {
  #isBroken = false;
  #records: string[] | undefined;

  constructor(private readonly broker: Broker) {
    broker.openProducers.add(this);
  }

  perform(step: Step, value = ''): void {
    if (step === 'close') this.broker.openProducers.delete(this);
    this.#isBroken ||=
      this.broker.failing.includes(step) || (step === 'begin' && this.#records !== undefined);
    if (this.#isBroken) throw new Error(`${step} failed`);
    if (step === 'begin') this.#records = [];
    if (step === 'send') this.#records?.push(value);
    if (step === 'commit') this.broker.committed.push(...(this.#records ?? []));
    if (step === 'commit' || step === 'abort') this.#records = undefined;
    this.#isBroken = step === 'close';
  }
}

interface Message {
  readonly value: string;
}

/** A producer with the methods of one API. */
function producerOf(api: ProducerApi, broker: Broker): object {
  const producer = new StrictProducer(broker);
  const later = (step: Step) => async (record?: Message) => {
    await nextTurn();
    producer.perform(step, record?.value);
  };
  const [connect, init, begin, send, commit, abort, close] = [
    later('connect'),
    later('init'),
    later('begin'),
    later('send'),
    later('commit'),
    later('abort'),
    later('close'),
  ];
  const transaction = () => begin().then(() => ({ send, commit, abort }));
  const ofTransactions = {
    initTransactions: init,
    beginTransaction: begin,
    commitTransaction: commit,
    abortTransaction: abort,
  };
  switch (api) {
    case 'kafkajs':
      return { connect, transaction, disconnect: close };
    case 'platformatic':
      return { beginTransaction: () => connect().then(transaction), close };
    case 'kip-1050':
      return { ...ofTransactions, initTransactions: () => connect().then(() => init()), send, close };
    case 'rdkafka':
      return {
        ...Object.fromEntries(
          Object.entries({ ...ofTransactions, connect, disconnect: close }).map(([name, method]) => [
            name,
            callbackify(method),
          ]),
        ),
        produce(_topic: string, _partition: null, value: string) {
          producer.perform('send', value);
        },
      };
  }
}

/** Loads a publisher. Its result tells whether a call has resolved. */
function publisherOf(code: string, api: ProducerApi, broker: Broker): (value: string) => Promise<boolean> {
  function createProducer(): object {
    return producerOf(api, broker);
  }
  const given = {
    kafka: { producer: createProducer },
    Producer: createProducer,
    createProducer,
    options: {},
    promisify,
  };
  const { exports } = compiledProgram(
    'example.js',
    `const { ${Object.keys(given).join(', ')} } = require('given');\n${code}`,
  ).instantiate({ require: () => given, process: undefined, console: { error: () => undefined } });
  const { publish } = exports as { publish: (record: Message) => Promise<void> };
  return (value) =>
    publish({ value }).then(
      () => true,
      () => false,
    );
}

/** Makes one call, three overlapping ones while some steps fail, and three more afterwards. */
async function outage(code: string, api: ProducerApi, failing: readonly Step[]) {
  const broker = new Broker();
  const publish = publisherOf(code, api, broker);
  await publish('before');
  broker.failing = failing;
  const during = await Promise.all(['x', 'y', 'z'].map(publish));
  broker.failing = [];
  const after = await Promise.all(['a', 'b', 'c'].map(publish));
  return { during, after, committed: broker.committed, openProducers: broker.openProducers.size };
}

const OUTAGE: readonly Step[] = ['connect', 'init', 'send', 'commit', 'abort', 'close'];

describe.each(['kafkajs', 'rdkafka', 'platformatic', 'kip-1050'] as const)('the example for %s', (api) => {
  it.each([
    ['an outage in which the new connections fail too', OUTAGE],
    ['failed begins', ['begin']],
    ['failed sends', ['send']],
    ['failed commits', ['commit']],
  ] as const)('serves overlapping calls again after %s', async (_, failing) => {
    expect(await outage(recreationExample([api]), api, failing)).toEqual({
      during: [false, false, false],
      after: [true, true, true],
      committed: ['before', 'a', 'b', 'c'],
      openProducers: 1,
    });
  });
});

it('would stay broken with the connect and the begin before the `try`', async () => {
  const code = recreationExample(['kafkajs']).replace(/(try \{)(.*?producer\.transaction\(\);)/s, '$2 $1');
  const { after } = await outage(code, 'kafkajs', OUTAGE);

  expect(after).toEqual([false, false, false]);
});

it.each([
  [
    'kafkajs',
    'kafkajs',
    "import { Kafka } from 'kafkajs'; const kafka = new Kafka({}); const options = { transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 };",
  ],
  [
    'Confluent',
    'kafkajs',
    "import { KafkaJS } from '@confluentinc/kafka-javascript'; const kafka = new KafkaJS.Kafka({}); const options = { kafkaJS: { transactionalId: 'a' } };",
  ],
  [
    'node-rdkafka',
    'rdkafka',
    "import { promisify } from 'node:util'; import { Producer } from 'node-rdkafka'; const options = { 'transactional.id': 'a' };",
  ],
  [
    'Platformatic',
    'platformatic',
    "import { Producer } from '@platformatic/kafka'; const options = { transactionalId: 'a', idempotent: true };",
  ],
] as const)('passes `check` in a route with %s', async (_, api, head) => {
  const route =
    "import express from 'express'; express().post('/', (request, response, next) => publish(request.body).then(() => response.end(), next));";
  const result = await checked(project({ 'a.js': `${head}\n${recreationExample([api])}\n${route}` }));

  expect(result).toMatchObject({ reports: [], notes: [], coverage: [{ transactions: 1 }] });
});

it.each(['no-defunct-producer-reuse', 'require-application-recoverable-path'])(
  'is on the page of %s',
  (rule) => {
    const blocks = blocksUnder(documentOf(rule), 'Recreating a producer');

    expect(blocks.map(({ code }) => code)).toEqual([recreationExample(['kafkajs'])]);
  },
);

describe('`check`', () => {
  const SWALLOWING = `export async function publish() {
    try { const tx = await producer.transaction(); await tx.commit(); } catch (error) { console.error(error); }
  }`;
  const printed = async (files: Record<string, string>): Promise<string> =>
    (await invoked(['check'], project(files))).out;

  it("prints it once, for the project's client", async () => {
    const out = await printed({ 'a.js': KAFKAJS + SWALLOWING, 'b.js': KAFKAJS + SWALLOWING });

    expect(out).toContain(recreationExample(['kafkajs']).replaceAll(/^(?=.)/gm, '  '));
    expect(out.match(/function transact/g)).toHaveLength(1);
  });

  it('does not print it if no report asks for a new producer', async () => {
    expect(await printed({ 'a.js': FLOATING })).not.toContain('To recreate');
  });

  it('does not print it for a consumer, which must not rethrow after a failed commit', async () => {
    const code = `${KAFKAJS.replace('const producer', 'let producer')}
      await new Kafka({}).consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage({ message }) {
        try { const tx = await producer.transaction(); await tx.commit(); } catch (error) {
          if (error.type === 'INVALID_PRODUCER_EPOCH') producer = new Kafka({}).producer(settings);
        }
      } });`;

    expect(
      lint(code, 'a.js')
        .map(({ message }) => message)
        .join(),
    ).toContain('Recreate the producer and the consumer');
    expect(await printed({ 'a.js': code })).not.toContain('To recreate');
  });
});
