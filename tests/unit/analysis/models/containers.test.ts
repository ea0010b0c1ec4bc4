/*
 * Services behind a container, a context or a base class: each mistake is reported in its file, or else named
 * as unchecked.
 */
import { describe, expect, it } from 'vitest';
import { checked } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { ATOMICALLY, KAFKA_MODULE, MANIFEST, NEW_PRODUCER } from '../../../harness/linted-project.ts';

async function results(files: Record<string, string>): Promise<string[]> {
  const { reports, notes, errors } = await checked(
    project({ 'package.json': JSON.stringify(MANIFEST), ...files }),
  );
  return [
    ...errors,
    // The callers only log their errors, since the subject is the producer and not the records.
    ...reports.flatMap(({ file, rule }) => (rule === 'no-ignored-failure' ? [] : `${file} ${rule}`)),
    ...notes.flatMap(({ file, reason }) => (reason ? `${file} ${reason}` : [])),
  ];
}

const RETRY = 'no-transactional-send-retry';
const SWALLOWED = 'require-application-recoverable-path';
const SEND = '(tx) => tx.send(record)';
const RESEND = `${SEND}.catch(() => tx.send(record))`;
const HELPER = `${KAFKA_MODULE} export ${ATOMICALLY}`;

const ledger = (decorator = ''): string => `import { Kafka } from 'kafkajs';
  ${decorator} export class Ledger {
    producer;
    async open() { const made = ${NEW_PRODUCER}; await made.connect(); return made; }
    ${ATOMICALLY.replace('function ', '').replace('const tx', 'const producer = (this.producer ??= await this.open()); const tx')}
    async discard() { const old = this.producer; this.producer = undefined; await old?.disconnect(); }
  }`;

const AWILIX =
  "import { aliasTo, asClass, asFunction, createContainer, InjectionMode, Lifetime } from 'awilix';";
const TSYRINGE = "import { container, inject, Lifecycle } from 'tsyringe';";
const INVERSIFY = "import { Container, inject } from 'inversify';";

/** `setUp` registers a singleton `Ledger` and a transient `Orders`, whose constructor has `parameter`. */
describe.each([
  {
    head: AWILIX,
    parameter: '{ ledger }',
    get: "box.resolve('NAME')",
    setUp:
      'const box = createContainer().register({ ledger: asClass(Ledger).singleton(), orders: asClass(Orders) });',
  },
  {
    head: AWILIX,
    parameter: 'ledger',
    get: 'box.cradle.NAME',
    setUp: `const box = createContainer({ injectionMode: InjectionMode.CLASSIC });
      box.register('real', asFunction(() => new Ledger(), { lifetime: Lifetime.SINGLETON })).register({ ledger: aliasTo('real'), orders: asClass(Orders) });`,
  },
  {
    head: TSYRINGE,
    parameter: "@inject('ledger') ledger",
    get: "container.resolve('NAME')",
    setUp:
      "container.register('ledger', { useClass: Ledger }, { lifecycle: Lifecycle.Singleton }).register('orders', Orders);",
  },
  {
    head: TSYRINGE,
    parameter: 'ledger',
    get: "container.resolve('NAME')",
    setUp:
      "container.registerSingleton('ledger', Ledger); container.register('orders', { useFactory: (c) => new Orders(c.resolve('ledger')) });",
  },
  {
    head: INVERSIFY,
    parameter: "@inject(Symbol.for('ledger')) ledger",
    get: "box.get(Symbol.for('NAME'))",
    setUp:
      "const box = new Container(); box.bind(Symbol.for('ledger')).to(Ledger).inSingletonScope(); box.bind(Symbol.for('orders')).to(Orders);",
  },
])('$get with the parameter $parameter', ({ head, parameter, get, setUp }) => {
  const service = (work: string, recovery: string): Promise<string[]> =>
    results({
      'ledger.ts': ledger(),
      'orders.ts': `${head} export class Orders {
      constructor(${parameter}) { this.ledger = ledger; }
      async place(record) { await this.ledger.atomically(${work}); }
    }`,
      'main.ts': `${head} import { Ledger } from './ledger'; import { Orders } from './orders'; import { records } from 'input';
      ${setUp}
      for (const record of records)
        try { await ${get.replace('NAME', 'orders')}.place(record); } catch (error) { console.error(error); ${recovery} }`,
    });
  const recovery = `await ${get.replace('NAME', 'ledger')}.discard();`;

  it('gives every user the same singleton', async () => {
    expect(await service(SEND, recovery)).toEqual([]);
  });

  it('is followed into a service and back to its caller', async () => {
    expect(await service(RESEND, recovery)).toEqual([`orders.ts ${RETRY}`]);
    expect(await service(SEND, '')).toEqual([`main.ts ${SWALLOWED}`]);
  });
});

it.each([
  ['singleton', ['main.js no-defunct-producer-reuse']],
  ['scoped', []],
  ['transient', []],
])('the next job gets the broken producer only from a singleton: %s', async (lifetime, expected) => {
  const main = `${AWILIX} import cron from 'node-cron'; import { Ledger } from './ledger.js';
    const box = createContainer().register({ ledger: asClass(Ledger).${lifetime}() });
    cron.schedule('* * * * *', (record) => box.createScope().resolve('ledger').atomically(${SEND}));`;

  expect(await results({ 'ledger.js': ledger(), 'main.js': main })).toEqual(expected);
});

it.each([
  ['singleton', ['main.ts no-defunct-producer-reuse']],
  ['injectable', []],
])("tsyringe's @%s() gives a class its lifetime, or leaves it open", async (name, expected) => {
  const main = `${TSYRINGE} import cron from 'node-cron'; import { Ledger } from './ledger';
    cron.schedule('* * * * *', (record) => container.resolve(Ledger).atomically(${SEND}));`;

  expect(
    await results({ 'ledger.ts': ledger(`import { ${name} } from 'tsyringe'; @${name}()`), 'main.ts': main }),
  ).toEqual(expected);
});

it.each([
  "import { Container } from 'typedi'; const found = Container.get(Ledger);",
  "import { NestFactory } from '@nestjs/core'; const found = (await NestFactory.createApplicationContext()).get(Ledger);",
  `import { Container, ContainerModule } from 'inversify'; const box = new Container();
    box.load(new ContainerModule((bind) => bind('a').to(Ledger))); const found = box.get('a');`,
])('a class is found by %s', async (setUp) => {
  const main = `import { Ledger } from './ledger.js'; ${setUp} export const place = (record) => found.atomically(${RESEND});`;

  expect(await results({ 'ledger.js': ledger(), 'main.js': main })).toEqual([`main.js ${RETRY}`]);
});

it('a container that is disposed of after an error gives up its producer', async () => {
  const main = `${AWILIX} import { Ledger } from './ledger.js';
    const box = createContainer().register({ ledger: asClass(Ledger).singleton().disposer((one) => one.discard()) });
    for (const record of process.argv) try { await box.resolve('ledger').atomically(${SEND}); } catch { await box.dispose(); }`;

  expect(await results({ 'ledger.js': ledger(), 'main.js': main })).toEqual([]);
});

it('a lifecycle hook may connect a transient producer', async () => {
  const main = `${INVERSIFY} import { Kafka } from 'kafkajs'; const box = new Container();
    box.bind('p').toDynamicValue(() => ${NEW_PRODUCER}).onActivation((_, made) => made.connect().then(() => made));
    const producer = await box.getAsync('p'); ${ATOMICALLY}
    for (const record of process.argv) await atomically(${SEND});`;

  expect(await results({ 'main.js': main })).toEqual([]);
});

describe.each<[string, (work: string) => Record<string, string>]>([
  [
    "Express's locals",
    (work) => ({
      'main.js':
        "import express from 'express'; import { atomically } from './kafka.js'; import { place } from './a.js'; const app = express(); app.locals.unit = atomically; app.use(place);",
      'a.js': `export async function place({ app, body: record }) { await app.locals.unit(${work}); }`,
    }),
  ],
  [
    'AsyncLocalStorage',
    (work) => ({
      'a.js': `import { AsyncLocalStorage } from 'node:async_hooks'; import { atomically } from './kafka.js';
      const context = new AsyncLocalStorage();
      const save = ${work.replace('(tx)', '(record)').replaceAll('tx.', 'context.getStore().tx.')};
      export const place = (record) => atomically((tx) => context.run({ tx }, save, record));`,
    }),
  ],
  [
    'an override',
    (work) => ({
      'base.js':
        "import { atomically } from './kafka.js'; export class Job { perform(record) { return atomically((tx) => this.fill(record, (one) => tx.send(one))); } }",
      'a.js': `import { Job } from './base.js'; export class Mail extends Job { fill(record, put) { return ${work.replace('(tx) =>', '').replaceAll('tx.send', 'put')}; } }`,
    }),
  ],
])('work that is reached through %s', (_, files) => {
  it('is checked', async () => {
    expect(await results({ 'kafka.js': HELPER, ...files(SEND) })).toEqual([]);
    expect(await results({ 'kafka.js': HELPER, ...files(RESEND) })).toEqual([`a.js ${RETRY}`]);
  });
});
