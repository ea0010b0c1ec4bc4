/* What a model does not understand is unknown, and gives no report. */
import { describe, expect, it } from 'vitest';
import { ATOMICALLY, KAFKA_MODULE, NEW_PRODUCER, TestProject } from '../../../harness/linted-project.ts';

interface Declaration {
  readonly setUp: string;
  readonly decorator?: string;
  readonly member?: string;
  readonly get?: string;
}

/** The route is correct with one `Ledger`. With one for each request, their producers fence each other. */
const lint = (head: string, { setUp, decorator = '', member = '', get }: Declaration): string[] =>
  new TestProject({
    'main.ts': `import { Kafka } from 'kafkajs'; import express from 'express'; import { configure, options } from 'shared'; ${head}
      ${decorator} class Ledger {
        ${member}
        producer = ${NEW_PRODUCER};
        last = this.producer.connect();
        add(record) { return (this.last = this.last.then(() => this.atomically((tx) => tx.send(record))).catch(() => process.exit(1))); }
        private ${ATOMICALLY.replace('function ', '').replace('producer', 'this.producer')}
      }
      ${setUp}
      express().post('/', async ({ body }) => { await ${get ?? ''}.add(body); });`,
  }).lint('main.ts');

const AWILIX = "import { asClass, createContainer, RESOLVER } from 'awilix'; const box = createContainer();";
const BIND = 'box.bind(Ledger).toSelf()';
const REGISTER = "box.register('ledger', asClass(Ledger));";
const PROVIDE = "container.register('ledger', { useClass: Ledger });";

describe.each<{
  library: string;
  head: string;
  get: string;
  transient: Declaration[];
  others: Declaration[];
}>([
  {
    library: 'inversify',
    head: "import { Container, decorate, injectable } from 'inversify'; const box = new Container();",
    get: 'box.get(Ledger)',
    transient: [
      { decorator: '@injectable()', setUp: `${BIND};` },
      { decorator: "@injectable('Singleton')", setUp: `${BIND}.inTransientScope();` },
    ],
    others: [
      { decorator: "@injectable('Singleton')", setUp: `${BIND};` },
      { decorator: '@configure()', setUp: `${BIND};` },
      { setUp: `decorate(injectable('Singleton'), Ledger); ${BIND};` },
      { setUp: `configure(${BIND});` },
      { setUp: `${BIND}; box.rebind(Ledger).toSelf().inSingletonScope();` },
    ],
  },
  {
    library: 'awilix',
    head: AWILIX,
    get: "box.resolve('ledger')",
    transient: [{ setUp: REGISTER }],
    others: [
      { member: "static [RESOLVER] = { lifetime: 'SINGLETON' };", setUp: REGISTER },
      { setUp: `Ledger[RESOLVER] = options; ${REGISTER}` },
      { setUp: "box.register('ledger', asClass(Ledger, { ...options }));" },
      { setUp: "box.register('ledger', asClass(Ledger).scoped());" },
      {
        setUp:
          'const one = asClass(Ledger); box.register({ ledger: one.singleton(), other: one.transient() });',
      },
    ],
  },
  {
    library: 'tsyringe',
    head: "import { container, Lifecycle, scoped, singleton } from 'tsyringe';",
    get: 'container.resolve(Ledger)',
    transient: [{ decorator: '@singleton()', setUp: PROVIDE, get: "container.resolve('ledger')" }],
    others: [
      { decorator: '@singleton()', setUp: PROVIDE },
      { decorator: '@scoped(Lifecycle.ContainerScoped)', setUp: PROVIDE },
      {
        setUp: `${PROVIDE} container.register(Ledger, { useToken: 'ledger' }, { lifecycle: Lifecycle.Singleton });`,
      },
    ],
  },
])('$library', ({ head, get, transient, others }) => {
  it.each(transient)('makes an instance for each request with %j', (declaration) => {
    expect(lint(head, { get, ...declaration })).toEqual(['no-concurrent-transactions']);
  });

  it.each(others)('is not taken to do so with %j', (declaration) => {
    expect(lint(head, { get, ...declaration })).toEqual([]);
  });
});

// knownMiss: a scope's instances are stored, and a stored producer is not taken to be made for each
// request.
it('misses that a scope for each request has a producer for each', () => {
  const setUp = "box.register('ledger', asClass(Ledger).scoped());";

  expect(lint(AWILIX, { setUp, get: "box.createScope().resolve('ledger')" })).toEqual([]);
});

it.each([
  ['await twice();', ['no-transactional-send-retry']],
  ['await context.exit(twice);', []],
  ['context.exit(() => {}); await twice();', ['no-transactional-send-retry']],
  ['context.enterWith(undefined); await twice();', []],
  ['context.disable(); await twice();', []],
  ['await outside(twice);', []],
  ['await resource.runInAsyncScope(twice);', []],
])('in the store of a transaction, %s reports %j', (work, expected) => {
  const project = new TestProject({
    'main.js': `import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'; ${KAFKA_MODULE} ${ATOMICALLY}
      const plain = new Kafka({ brokers: [] }).producer();
      const context = new AsyncLocalStorage(), outside = AsyncLocalStorage.snapshot(), resource = new AsyncResource('a');
      const once = () => (context.getStore() ?? plain).send(record);
      const twice = () => once().catch(once);
      export const place = () => atomically((tx) => context.run(tx, async () => { ${work} }));`,
  });

  expect(project.lint('main.js')).toEqual(expected);
});
