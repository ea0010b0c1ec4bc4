/* A default is a constant only if nothing can override it. */
import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { confluent } from '../../../../harness/client-preludes.ts';
import { mainRulesIn, RESEND, SWALLOWED } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const reported = (code: string): string[] => rulesIn(code, 'program.ts');

/** It resends unless `config.limit` is known to be 1. */
const sender = (beforeBegin: string, afterBegin = '', imports = ''): string => `${imports}
  import merge from 'lodash/merge.js';
  import { parseArgs } from 'node:util'; const BASE = { limit: 1 };
  export async function publish(producer, record, given) {
    ${beforeBegin}
    try {
      await producer.beginTransaction();
      ${afterBegin}
      for (let count = 1; ; count++) {
        try { await producer.send(record); break; } catch (error) { if (count >= config.limit) throw error; }
      }
      await producer.commitTransaction();
    } catch (error) { await producer.close(); throw error; }
  }`;

const OVERRIDDEN = [
  'const config = { limit: 1, ...given };',
  'const config = { ...BASE, ...(given ?? {}) };',
  'const config = { ...BASE, ...(given.isCustom ? given.retry : {}) };',
  'const first = { ...BASE, ...given }; const config = { label: "a", ...first };',
  'const { label, ...config } = { ...BASE, ...given };',
  'const config = { retry: { limit: 1 }, ...given }.retry;',
  'const config = { limit: { pauses: [], ...given }.pauses.length + 1 };',
  "const some: Pick<{ limit: number; label: string }, 'limit'> = given; const config = { limit: 1, ...some };",
  "const some: Omit<{ limit: number; label: string }, 'label'> = given; const config = { limit: 1, ...some };",
  "const config = { limit: 1, ...parseArgs({ options: { limit: { type: 'string' } } }).values };",
  "const config = { limit: 1, ...parseArgs({ strict: false, options: { label: { type: 'string' } } }).values };",
  'const complete = (some = {}) => ({ ...BASE, ...some }); const config = complete(given);',
  'const config = Object.assign({}, BASE, given);',
  'const config = Object.assign({}, BASE, ...given.layers);',
  'const config = Object.assign({}, { ...BASE, ...given });',
  'const config = { limit: 1 }; if (given) Object.assign(config, given);',
  'Object.assign(BASE, given); const config = BASE;',
  'class Config { limit = 1; constructor(some) { Object.assign(this, some); } } const config = new Config(given);',
  'const config = { limit: 1, [given.key]: given.value };',
  'const config = { ...BASE }; for (const key in given) if (given[key]) config[key] = given[key];',
  'const config = { ...BASE }; Object.keys(given).forEach((key) => { config[key] = given[key]; });',
  'const some = {}; some[given.key] = given.value; const config = { limit: 1, ...some };',
  "const config = { limit: new Map([['limit', 1], ...given.pairs]).get('limit') };",
  "const map = new Map([['limit', 1]]); map.set(given.key, given.value); const config = { limit: map.get('limit') };",
  'const all = { retry: { limit: 1 } }; merge(all, given); const config = all.retry;',
];

const CONSTANT = [
  // A callback is judged as it is written.
  'const config = { limit: { mayRetry: () => false, ...given }.mayRetry() ? 3 : 1 };',
  "const some: Omit<{ limit: number; label: string }, 'limit'> = given; const config = { limit: 1, ...some };",
  "const some: Partial<Pick<{ limit: number; a: 1; b: 2 }, 'a' | 'b'>> = given; const config = { limit: 1, ...some };",
  "const config = { limit: 1, ...parseArgs({ options: { label: { type: 'string' } } }).values };",
  'const config = { ...given, limit: 1 };',
  'const config = { limit: 2, ...given, ...BASE };',
  'const config = { limit: 2, ...given }; config.limit = 1;',
  'const config = Object.assign({ limit: 2 }, given, BASE);',
  'const config = { limit: 1, ...(given.label && { label: given.label }) };',
  'const config = { limit: 1, ...(given.a && given.b && { label: given.a }) };',
  'const config = { limit: 1, ...(given.label !== undefined && { label: given.label }) };',
  'const labels: { tenant?: string } = given; const config = { limit: 1, ...labels };',
  'const config = { limit: 1, [`x-${given.key}`]: given.value };',
  "const config = { limit: 1 }; config[Symbol.for('trace')] = given;",
  'const config = { limit: 1 }; merge(config, { label: given.label });',
  'const config = { limit: 1 }; merge(given, config);',
  'const config = { limit: 1 }; given.inspect(config);',
  'const config = { limit: 1 }, copy = {}; Object.keys(given).forEach((key) => { copy[key] = config.limit; });',
];

describe.each([
  ['before the transaction', (setUp: string) => sender(setUp)],
  ['inside the transaction', (setUp: string) => sender('', setUp)],
])('%s', (_where, program) => {
  it.each(OVERRIDDEN)('the limit is unknown after `%s`', (setUp) => {
    expect(mainRulesIn(program(setUp))).toEqual([RESEND]);
  });

  it.each(CONSTANT)('the limit is 1 after `%s`', (setUp) => {
    expect(mainRulesIn(program(setUp))).toEqual([]);
  });
});

it('knownMiss: `&&` chooses between two unknown values, because they are joined', () => {
  expect(mainRulesIn(sender('const config = { ...BASE, ...(given.isOn && given.retry) };'))).toEqual([]);
});

it('knownMiss: a list with elements stays constant, although a spread may replace it', () => {
  const setUp = 'const config = { limit: { pauses: [0], ...given }.pauses.length };';

  expect(mainRulesIn(sender(setUp))).toEqual([]);
});

it.each([
  ['retryOn: [-192]', 'config.retryOn.includes(error.code)'],
  ['shouldRetry: () => true', 'config.shouldRetry(error)'],
])('reports the resend that the default `%s` allows', (field, test) => {
  const code = confluent(`export async function add(record, given) {
    const config = { ${field}, ...given };
    await producer.transaction();
    try { await producer.send(record); } catch (error) { if (!${test}) throw error; await producer.send(record); }
  }`);

  expect(mainRulesIn(code)).toEqual([RESEND]);
});

it.each([
  'const { limit, ...others } = given; const config = { limit: 1, ...others };',
  "const config = { limit: 1, ...pick(given, ['label']) };",
])('knownFalse: options from which the key was removed may override it, in `%s`', (setUp) => {
  expect(mainRulesIn(sender(setUp))).toEqual([RESEND]);
});

it('does not trust a type that extends an unresolved one', () => {
  const types = "import type { Retry } from './gone'; interface Options extends Retry { tenant: string }";
  const setUp = 'const options: Options = given; const config = { limit: 1, ...options };';

  expect(mainRulesIn(sender(setUp, '', types))).toEqual([RESEND]);
});

it.each([
  ['{ limit: 3 }', [RESEND]],
  ['{ ...JSON.parse(process.env.RETRY) }', [RESEND]],
  ["{ label: 'a' }", []],
])('reads the imported object `%s` to see whether it overrides a default', (object, rules) => {
  const files = {
    'site.ts': `export const SITE = ${object};`,
    'a.ts': sender('const config = { limit: 1, ...SITE };', '', "import { SITE } from './site';"),
  };

  expect(new TestProject(files).lint('a.ts')).toEqual(rules);
});

const withProducer = (work: string, settings = ''): string => `${KAFKAJS}
  export async function publish(messages, given) {
    const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1, ${settings} });
    try { await producer.connect(); ${work} } finally { await producer.disconnect(); }
  }`;

describe('a constant that is no option', () => {
  const SEND = "tx.send({ topic: 't', messages })";

  it.each([
    [
      'a tag that a callback returns',
      `const outcome = await ${SEND}.then((sent) => ({ ok: true, ...sent[0] }), () => process.exit(1));
      if (outcome.ok) await tx.commit();`,
    ],
    [
      'a tag that an async helper returns',
      `const success = async (details) => { const made = { status: 200, ...details }; return made; };
      await ${SEND}.catch(exit); if ((await success(given)).status === 200) await tx.commit();`,
    ],
    [
      'the tag of a failure',
      `let outcome = { ok: true };
      try { await ${SEND}; } catch (error) { outcome = Object.assign({ ok: false, error }, given); }
      if (!outcome.ok) exit();
      await tx.commit();`,
    ],
    [
      'a tag that is copied after a commit',
      `await ${SEND}.catch(exit); await tx.commit(); const done = { ok: true };
      if (!{ ...done, ...given }.ok) await tx.abort().catch(console.warn);`,
    ],
    [
      'a flag that the program assigns',
      `const context = { isCommitting: false, ...given };
      try { await ${SEND}; if (!context.isCommitting) { context.isCommitting = true; await tx.commit(); } } catch { process.exit(1); }`,
    ],
  ])('stays constant: %s', (_name, work) => {
    const code = `${KAFKAJS} const exit = () => process.exit(1);
      export async function publish(messages, given) {
      const producer = make(); await producer.connect(); const tx = await producer.transaction(); ${work} }`;

    expect(reported(code)).toEqual([]);
  });
});

describe('records', () => {
  const sending = (first: string, second: string): string =>
    withProducer(`const config = { topic: 'orders', other: 'parked', ...given };
      const tx = await producer.transaction();
      try { await tx.send(${first}); } catch { await tx.send(${second}); }
      await tx.commit();`);

  it.each([
    ["{ topic: 't', ...given }", "{ topic: 't', ...given }"],
    ['{ topic: config.topic, messages }', '{ topic: config.topic, messages }'],
  ])('`%s` and `%s` are the same', (first, second) => {
    expect(mainRulesIn(sending(first, second))).toContain(RESEND);
  });

  it.each([
    ["{ topic: 't', ...given }", "{ topic: 'parked', ...given }"],
    ['{ topic: config.topic, messages }', '{ topic: config.other, messages }'],
    ['{ topic: config.topic, messages }', '{ topic: `${config.topic}.parked`, messages }'],
  ])('`%s` and `%s` go to different topics', (first, second) => {
    expect(mainRulesIn(sending(first, second))).not.toContain(RESEND);
  });
});

describe('settings', () => {
  it('`transactionalId: undefined` is reported unless a spread follows it', () => {
    const setting = 'transactionalId: undefined';

    expect(reported(withProducer(transaction(), setting))).toEqual(['valid-transactional-producer']);
    expect(reported(withProducer(transaction(), `${setting}, ...given`))).toEqual([]);
  });

  it("Platformatic's `idempotent: false` is reported unless a spread follows it", () => {
    const code = (more: string): string => `import { Producer } from '@platformatic/kafka';
      export const begin = (given) =>
        new Producer({ transactionalId: 't', producerId: -1n, producerEpoch: -1, idempotent: false, ${more} }).beginTransaction();`;

    expect(reported(code(''))).toEqual(['valid-transactional-producer']);
    expect(reported(code('...given'))).toEqual([]);
  });

  it('a default of false does not hide a transaction', () => {
    const code = `export class Feed {
      constructor(producer, given) { this.producer = producer; this.config = { isAtomic: false, ...given }; }
      async add(record) {
        if (!this.config.isAtomic) return;
        try { await this.producer.beginTransaction(); await this.producer.send(record); await this.producer.commitTransaction(); } catch {}
      }
    }`;

    expect(mainRulesIn(code)).toEqual([SWALLOWED]);
  });
});

describe('the default predicate of a retry helper in another file', () => {
  const helper = (predicate: string): string => `const DEFAULTS = { attempts: 3, ${predicate} };
    export async function retry(fn, options) {
      const { attempts, shouldRetry, isFatal } = { ...DEFAULTS, ...options };
      for (let attempt = 1; ; attempt++) {
        try { return await fn(); }
        catch (error) { if (attempt >= attempts || ${predicate.startsWith('isFatal') ? 'isFatal(error)' : '!shouldRetry(error)'}) throw error; }
      }
    }`;
  const publisher = (options: string): string => `import { Kafka } from 'kafkajs';
    import { retry } from './retry';
    const kafka = new Kafka({ brokers: ['kafka:9092'] });
    export const publish = (record, options) => retry(async () => {
      const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
      await producer.connect();
      try {
        const tx = await producer.transaction();
        await tx.send(record);
        await tx.commit();
      } finally { await producer.disconnect(); }
    }, ${options});`;

  it.each([
    ['shouldRetry: () => true', 'options', ['no-replay-after-commit']],
    ['isFatal: () => false', 'options', ['no-replay-after-commit']],
    ['shouldRetry: () => true', '{ shouldRetry: options.isSafe }', []],
    ['isFatal: () => false', '{ isFatal: options.isUnsafe }', []],
  ])('is judged with `%s` and the options `%s`', (predicate, options, rules) => {
    const files = { 'retry.ts': helper(predicate), 'a.ts': publisher(options) };

    expect(new TestProject(files).lint('a.ts')).toEqual(rules);
  });

  it('is given up if a caller in another file sets it', () => {
    const project = new TestProject({
      'retry.ts': helper('shouldRetry: () => true'),
      'a.ts': publisher('options'),
      'main.ts':
        "import { publish } from './a'; await publish({}, { shouldRetry: (error) => error.isSafe });",
    });

    expect(project.lint('a.ts')).toEqual([]);
  });
});
