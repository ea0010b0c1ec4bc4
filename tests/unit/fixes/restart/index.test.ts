/*
 * The conditions of "Restart the transaction". Each case is a program that one condition excludes, and the
 * small edit after which it is offered. index-automatic.test.ts shows when it is an autofix, and
 * ../repairs/restart.js.diff shows the fixed code.
 */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { checked } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { offersOf } from '../../../harness/offered.ts';

type Files = Readonly<Record<string, string>>;

/** The program after the autofix of its resend or a suggested restart, or undefined if it has neither. */
function restarted(code: string, name = 'publish.js', files: Files = {}): string | undefined {
  const cwd = project({ 'package.json': '{ "private": true }', [name]: code, ...files });
  const [offer] = offersOf(code, path.join(cwd, name), /send-retry/, cwd);
  if (!offer) throw new Error('The resend is not reported');
  return /^autofix|^editor: Abort the transaction/.test(offer.summary) ? offer.output : undefined;
}

const RESTART =
  /await (?:this\.)?producer\.abortTransaction\(\);\s+await (?:this\.)?producer\.beginTransaction\(\);/;

function expectExcluded(_name: string, code: string, cause: string | RegExp, replacement: string): void {
  expect(restarted(code)).toBeUndefined();
  expect(restarted(code.replace(cause, replacement))).toMatch(RESTART);
}

it('is described in the output of check', async () => {
  const code = `export async function publish(producer, record) {
    await producer.beginTransaction();
    try { await producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await producer.send(record);
    }
    await producer.commitTransaction();
  }`;
  const { reports } = await checked(project({ 'package.json': '{ "private": true }', 'publish.js': code }));

  expect(reports.map(({ fix }) => fix?.description)).toEqual([
    'Abort the transaction and begin a new one before sending again.',
  ]);
});

it('only suggests the restart after a begin that is not awaited, and awaits that begin', () => {
  const code = `export async function publish(producer, record) {
    producer.beginTransaction();
    try { await producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await producer.send(record);
    }
    await producer.commitTransaction();
  }`;

  const caller = "import { publish } from './publish.js'; export const save = (link) => publish(link, {});";
  const cwd = project({ 'package.json': '{ "private": true }', 'publish.js': code, 'save.js': caller });
  const [offer] = offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd);

  expect(offer?.summary).toMatch(/^editor: Abort the transaction/);
  expect(offer?.output).toBe(`export async function publish(producer, record) {
    await producer.beginTransaction();
    try { await producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await producer.abortTransaction();
      await producer.beginTransaction();
      await producer.send(record);
    }
    await producer.commitTransaction();
  }`);
});

describe('a resend that may not replace the whole transaction', () => {
  const RETRY = `for (let attempt = 1; ; attempt++) {
    try { await producer.send(record); break; } catch (error) {
      if (error.name !== 'TimeoutException' || attempt === 3) throw error;
    }
  }`;
  const publisher = (body: string): string => `export async function publish(producer, record, options) {
    await producer.beginTransaction(); ${body} await producer.commitTransaction();
  }`;
  const ROLL_OVER = 'await producer.commitTransaction(); await producer.beginTransaction();';

  it.each<[string, string, string | RegExp, string]>([
    [
      'the last begin is conditional',
      publisher(`await producer.send(options.audit); if (options.split) { ${ROLL_OVER} } ${RETRY}`),
      /if \(options.split\) \{(.*?)\}/,
      '$1',
    ],
    [
      'the last begin is in a loop',
      publisher(
        `for (const row of options.rows) { await producer.send(row); if (row.isLast) { ${ROLL_OVER} } } ${RETRY}`,
      ),
      /for \(const row.*\} \} /,
      '',
    ],
    [
      'an attempt may skip the send',
      publisher(RETRY.replace('await', 'const result = options.isCancelled ? null : await')),
      'options.isCancelled ? null :',
      '',
    ],
    [
      'a logical assignment may skip the send',
      publisher(`let result = options.cached; ${RETRY.replace('await', 'result ??= await')}`),
      '??=',
      '=',
    ],
    [
      'another file may shorten the list of delays',
      `export const DELAYS = [1, 2, 3]; ${publisher(`let attempt = 0; ${RETRY.replace('let attempt = 1; ; attempt++', 'const delay of DELAYS').replace('attempt ===', '++attempt ===')}`)}`,
      'export const',
      'const',
    ],
  ])('is not restarted: %s', expectExcluded);
});

describe('a JSDoc type', () => {
  const RETRY = `await this.producer.beginTransaction();
    try { await this.producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await this.producer.send(record);
    }
    await this.producer.commitTransaction();`;
  const publisher = (members: string, before = ''): string =>
    `${before}\nexport class Publisher { ${members}\n/** @param {Order} record */\nasync publish(record) { ${RETRY} } }`;

  it.each([
    [
      'another function',
      'constructor(link) { this.producer = link; }',
      '/** @returns {Date} */ export const now = () => new Date();',
    ],
    [
      'another parameter',
      '/** @param {Clock} clock */ constructor(link, clock) { this.producer = link; }',
      '',
    ],
    [
      'the settings',
      '/** @param {Settings} settings */ constructor(settings) { this.producer = create(settings); }',
      '',
    ],
  ])('of %s does not prevent the restart', (_name, members, before) => {
    expect(restarted(publisher(members, before))).toMatch(RESTART);
  });

  it('of anything prevents the restart if the producer is inherited', () => {
    expect(
      restarted(publisher('').replace('class Publisher', 'class Publisher extends Service')),
    ).toBeUndefined();
  });

  it("of a callback's signature must show the abort", () => {
    const code = `/** @param {(link: Link) => Promise<void>} work */
    const withLink = async (work) => work(await acquire());
    export const publish = (record) => withLink(async (producer) => { ${RETRY.replaceAll('this.', '')} });`;

    expect(restarted(code)).toBeUndefined();
  });

  it.each([
    ['field', '/** @type {Link} */ producer;', ''],
    ['parameter', '/** @param {Link} link */ constructor(link) { this.producer = link; }', ''],
    [
      'destructured parameter',
      '/** @param {Link} options */ constructor({ link }) { this.producer = link; }',
      '',
    ],
    ['assignment', 'constructor(link) { /** @type {Link} */ this.producer = link; }', ''],
    ['cast', 'producer = /** @type {Link} */ (create());', ''],
    ['factory', 'producer = open();', '/** @returns {Link} */ function open() { return create(); }'],
  ])("of the producer's %s must show the abort", (_name, members, before) => {
    const typedef = '/** @typedef {{ abortTransaction(): Promise<void> }} Link */\nconst TOPIC = "orders";\n';

    expect(restarted(publisher(members, before))).toBeUndefined();
    expect(restarted(publisher(members, typedef + before))).toMatch(RESTART);
  });

  describe('behind a function without `@returns`', () => {
    const shared = (abort: string): string => `import { create } from '@acme/kafka';
      /** @typedef {{ beginTransaction(): Promise<void>, ${abort}(): Promise<void> }} Link */
      /** @type {Link} */ const shared = create();`;

    it.each([
      ['{ get }', 'get()', 'export function get() { return shared; }'],
      ['{ get as open }', 'await open()', 'export const get = async () => shared;'],
      ['get', 'get()', 'export default () => shared;'],
      ['* as kafka', 'kafka.get()', 'export const get = () => shared;'],
      ['{ pool }', 'pool.get()', 'export const pool = { get: () => shared };'],
    ])('must show the abort: import %s, and %s', (names, call, getter) => {
      const code = `import ${names} from './kafka.js';
        export async function publish(record) { const producer = ${call}; ${RETRY.replaceAll('this.', '')} }`;
      const fixedWith = (abort: string): string | undefined =>
        restarted(code, 'publish.js', { 'kafka.js': `${shared(abort)}\n${getter}` });

      expect(fixedWith('close')).toBeUndefined();
      expect(fixedWith('abortTransaction')).toMatch(/await producer.abortTransaction\(\)/);
    });

    it('cannot vouch for a type of the same name from a package', () => {
      const code = `import * as kafka from './kafka.js';
        export async function publish(record) {
          /** @type {import('@acme/db').Link} */ const producer = kafka.get();
          ${RETRY.replaceAll('this.', '')}
        }`;
      const files = { 'kafka.js': `${shared('abortTransaction')}\nexport const get = () => shared;` };

      expect(restarted(code, 'publish.js', files)).toBeUndefined();
    });

    it('must show the abort in the same file', () => {
      const members = 'producer = this.open(); open() { return shared; }';

      expect(restarted(publisher(members, shared('close')))).toBeUndefined();
      expect(restarted(publisher(members, shared('abortTransaction')))).toMatch(RESTART);
    });
  });
});

describe('the API is that of the Java client', () => {
  it.each([
    [
      'the begin returns a value',
      `export async function publish(producer, record) {
        const id = await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'const id = ',
      '',
    ],
    [
      'the begin has an argument',
      `export async function publish(producer, record) {
        await producer.beginTransaction({ timeoutMs: 5000 });
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      '{ timeoutMs: 5000 }',
      '',
    ],
    [
      'the commit has an argument',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction(5000);
      }`,
      '5000',
      '',
    ],
    [
      'the producer has a method that the API lacks',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
        await producer.release();
      }`,
      'await producer.release();',
      '',
    ],
    [
      'the variable is reassigned',
      `let producer = createProducer();
      export function reset() { producer = createProducer(); }
      export async function publish(record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'export function reset() { producer = createProducer(); }',
      '',
    ],
    [
      'the field is reassigned',
      `export class Publisher {
        constructor(producer) { this.producer = producer; }
        replace(next) { this.producer = next; }
        async publish(record) {
          await this.producer.beginTransaction();
          try { await this.producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await this.producer.send(record);
          }
          await this.producer.commitTransaction();
        }
      }`,
      'this.producer = next;',
      '',
    ],
    [
      'the field is a getter',
      `export class Publisher {
        get producer() { return pool.current; }
        async publish(record) {
          await this.producer.beginTransaction();
          try { await this.producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await this.producer.send(record);
          }
          await this.producer.commitTransaction();
        }
      }`,
      'get producer() { return pool.current; }',
      'producer = pool.current;',
    ],
    [
      'the callback has another this',
      `export class Publisher {
        constructor(producer) { this.producer = producer; }
        async publish(record) {
          await this.producer.beginTransaction();
          await this.producer.send(record).catch((function (error) {
            if (error.name !== 'TimeoutException') throw error;
            return this.producer.send(record);
          }).bind(this));
          await this.producer.commitTransaction();
        }
      }`,
      /\(function \(error\) (\{[^}]*\})\)\.bind\(this\)/,
      '(error) => $1',
    ],
    [
      'the handler shadows the producer',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          try { await producer.send(record); break; } catch (error) {
            const producer = 'orders';
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      'const producer',
      'const label',
    ],
  ])('not if %s', expectExcluded);

  it('not if another file reassigns the imported producer', () => {
    const code = `import { producer } from './kafka.js';
    export async function publish(record) {
      await producer.beginTransaction();
      try { await producer.send(record); } catch (error) {
        if (error.name !== 'TimeoutException') throw error;
        await producer.send(record);
      }
      await producer.commitTransaction();
    }`;
    const created = `import { KafkaProducer } from '@acme/kafka';
    export let producer = new KafkaProducer();
    await producer.initTransactions();`;
    const replaced = `${created}
    export function reset() { producer = new KafkaProducer(); }`;

    expect(restarted(code, 'publish.js', { 'kafka.js': replaced })).toBeUndefined();
    expect(restarted(code, 'publish.js', { 'kafka.js': created })).toMatch(RESTART);
  });
});

describe('the transaction holds only this send', () => {
  it.each([
    [
      'the caller has begun it',
      `export async function publish(producer, record) {
        // begun by the caller
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      '// begun by the caller',
      'await producer.beginTransaction();',
    ],
    [
      'the begin is conditional',
      `export async function publish(producer, record) {
        if (record.isFirst) await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'if (record.isFirst) ',
      '',
    ],
    [
      'another send comes first',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        await producer.send({ topic: 'audit', value: 'start' });
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      "await producer.send({ topic: 'audit', value: 'start' });",
      '',
    ],
    [
      'offsets come first',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        await producer.sendOffsetsToTransaction(record.offsets, 'billing');
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      "await producer.sendOffsetsToTransaction(record.offsets, 'billing');",
      '',
    ],
    [
      'an earlier iteration has sent',
      `export async function publish(producer, records) {
        await producer.beginTransaction();
        for (const record of records) {
          try { await producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await producer.send(record);
          }
        }
        await producer.commitTransaction();
      }`,
      'for (const record of records) {',
      '{ const [record] = records;',
    ],
    [
      'a helper has sent',
      `const announce = (target) => target.send({ topic: 'audit', value: 'start' });
      export async function publish(producer, record) {
        await producer.beginTransaction();
        await announce(producer);
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      "target.send({ topic: 'audit', value: 'start' })",
      "console.log('start')",
    ],
    [
      'unknown code gets the producer',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        audit(producer);
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'audit(producer)',
      'audit()',
    ],
    [
      'unknown code gets the holder of the producer',
      `export class Publisher {
        constructor(producer) { this.producer = producer; }
        async publish(record) {
          await this.producer.beginTransaction();
          audit(this);
          try { await this.producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await this.producer.send(record);
          }
          await this.producer.commitTransaction();
        }
      }`,
      'audit(this)',
      'audit()',
    ],
    [
      'an object that was built from the producer is called',
      `export async function publish(producer, record) {
        const auditor = new Auditor(producer);
        await producer.beginTransaction();
        auditor.note('start');
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'Auditor(producer)',
      'Auditor()',
    ],
    [
      'unknown code is awaited first',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        await outbox.flush();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'await outbox.flush();',
      '',
    ],
    [
      'something with the name of a logger is awaited first',
      `export class Publisher {
        constructor(producer, auditLog) { this.producer = producer; this.auditLog = auditLog; }
        async publish(record) {
          await this.producer.beginTransaction();
          await this.auditLog.log(record.id);
          try { await this.producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await this.producer.send(record);
          }
          await this.producer.commitTransaction();
        }
      }`,
      'await this.auditLog',
      'this.auditLog',
    ],
    [
      'a generator yields to its caller first',
      `export async function* publish(producer, record) {
        await producer.beginTransaction();
        yield 'begun';
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      "yield 'begun';",
      '',
    ],
    [
      "the handler calls the caller's function",
      `export async function publish(producer, record, onRetry) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await onRetry();
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'await onRetry();',
      '',
    ],
    [
      'the handler sends another record first',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send({ topic: 'errors', value: error.message });
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      "await producer.send({ topic: 'errors', value: error.message });",
      '',
    ],
    [
      'offsets are sent while the send is pending',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        const sent = producer.send(record).catch((error) => {
          if (error.name !== 'TimeoutException') throw error;
          return producer.send(record);
        });
        await Promise.all([sent, producer.sendOffsetsToTransaction(record.offsets, 'billing')]);
        await producer.commitTransaction();
      }`,
      'const sent =',
      'const sent = await',
    ],
    [
      'unknown code may still be using the producer',
      `export async function publish(producer, record) {
        const audited = audit(producer, record.id);
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await audited;
        await producer.commitTransaction();
      }`,
      '= audit(',
      '= await audit(',
    ],
    [
      'an overlapping call aborts after its begin is refused',
      `export async function publish(producer, record) {
        try { await producer.beginTransaction();
          try { await producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await producer.send(record);
          }
          await producer.commitTransaction();
        } catch (error) {
          await producer.abortTransaction().catch(() => producer.close());
          throw error;
        }
      }`,
      'await producer.abortTransaction().catch(() => producer.close());',
      'await producer.close();',
    ],
    [
      'a timer sends without a begin of its own',
      `const producer = createProducer();
      setInterval(() => producer.send({ topic: 'heartbeats', value: 'up' }), 1000);
      export async function publish(record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      "producer.send({ topic: 'heartbeats', value: 'up' })",
      "console.log('up')",
    ],
  ])('not if %s', expectExcluded);
});

describe('the retry repeats all of that send, and nothing else', () => {
  it.each([
    [
      'the try also holds the commit',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); await producer.commitTransaction(); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record); await producer.commitTransaction();
        }
      }`,
      'await producer.send(record); await producer.commitTransaction(); }',
      'await producer.send(record); }',
    ],
    [
      'the loop also repeats the offsets',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          try { await producer.send(record); await producer.sendOffsetsToTransaction(record.offsets, 'billing'); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      "await producer.sendOffsetsToTransaction(record.offsets, 'billing');",
      '',
    ],
    [
      'any error is retried',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          console.warn(error);
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'console.warn(error);',
      "if (error.name !== 'TimeoutException') throw error;",
    ],
    [
      'the resend has other arguments',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send({ ...record, headers: { retried: 'true' } });
        }
        await producer.commitTransaction();
      }`,
      "{ ...record, headers: { retried: 'true' } }",
      'record',
    ],
    [
      'each send takes the next record',
      `export async function publish(producer, queue) {
        await producer.beginTransaction();
        try { await producer.send(queue.shift()); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(queue.shift());
        }
        await producer.commitTransaction();
      }`,
      /queue\.shift\(\)/g,
      'queue[0]',
    ],
    [
      'the first send may drain an iterator',
      `export async function publish(producer, messages) {
        await producer.beginTransaction();
        try { await producer.send({ topic: 'orders', messages: [...messages] }); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send({ topic: 'orders', messages: [...messages] });
        }
        await producer.commitTransaction();
      }`,
      /: \[\.\.\.messages\]/g,
      '',
    ],
    [
      'each attempt copies what may be an iterator',
      `export async function publish(producer, messages) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          const record = { topic: 'orders', messages: Array.from(messages) };
          try { await producer.send(record); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      ': Array.from(messages)',
      '',
    ],
    [
      'the records are the iterator of a map',
      `export async function publish(producer, latest) {
        const messages = latest.values();
        await producer.beginTransaction();
        try { await producer.send({ topic: 'orders', messages }); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send({ topic: 'orders', messages });
        }
        await producer.commitTransaction();
      }`,
      'latest.values()',
      '[...latest.values()]',
    ],
    [
      'the records come from a generator',
      `function* encode(orders) { for (const order of orders) yield { value: JSON.stringify(order) }; }
      export async function publish(producer, orders) {
        const batch = { topic: 'orders', messages: encode(orders) };
        await producer.beginTransaction();
        try { await producer.send(batch); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(batch);
        }
        await producer.commitTransaction();
      }`,
      'messages: encode(orders)',
      'messages: Array.from(encode(orders))',
    ],
    [
      'an overlapping call replaces the argument before its begin is refused',
      `export class Publisher {
        constructor(producer) { this.producer = producer; }
        async publish(record) {
          this.current = record; await this.producer.beginTransaction();
          try { await this.producer.send(this.current); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await this.producer.send(this.current);
          }
          await this.producer.commitTransaction();
        }
      }`,
      'this.current = record; await this.producer.beginTransaction();',
      'await this.producer.beginTransaction(); this.current = record;',
    ],
    [
      'the argument is reassigned',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        let pending = record.messages;
        for (let attempt = 1; ; attempt++) {
          try { await producer.send(pending); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
            pending = pending.filter((message) => !message.isAcked);
          }
        }
        await producer.commitTransaction();
      }`,
      'pending = pending.filter((message) => !message.isAcked);',
      '',
    ],
    [
      'a part of the argument is changed through another name',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        const { messages } = record;
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          messages.shift();
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'messages.shift();',
      '',
    ],
    [
      'unknown code gets the argument',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          dropAcknowledged(record);
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`,
      'dropAcknowledged(record);',
      'countRetry(record.topic);',
    ],
    [
      'another method changes the argument',
      `export class Publisher {
        buffer = [];
        constructor(producer) { this.producer = producer; }
        take() { return this.buffer.splice(0); }
        async publish(record) {
          await this.producer.beginTransaction();
          try { await this.producer.send({ topic: 'orders', messages: this.buffer }); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await this.producer.send({ topic: 'orders', messages: this.buffer });
          }
          await this.producer.commitTransaction();
        }
      }`,
      'this.buffer.splice(0)',
      'this.buffer.length',
    ],
  ])('not if %s', expectExcluded);
});

describe('the retry ends in a send or a throw', () => {
  it.each([
    [
      'the attempts have no limit',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          try { await producer.send(record); break; } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      "'TimeoutException')",
      "'TimeoutException' || attempt === 3)",
    ],
    [
      'the limit is a parameter',
      `export async function publish(producer, record, limit = 3) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          try { await producer.send(record); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === limit) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      '=== limit',
      '=== 3',
    ],
    [
      'the loop runs out before the handler throws',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        for (let attempt = 0; attempt < 3; attempt++) {
          try { await producer.send(record); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      'attempt === 3',
      'attempt === 2',
    ],
    [
      'a deadline can end the loop',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        for (let attempt = 1; Date.now() < record.deadline; attempt++) {
          try { await producer.send(record); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      'Date.now() < record.deadline',
      '',
    ],
    [
      'a cancellation can end the loop',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          if (record.signal.aborted) break;
          try { await producer.send(record); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      'aborted) break',
      "aborted) throw new Error('Cancelled')",
    ],
    [
      'other work can fail after the flag is set',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        let isSent = false;
        for (let attempt = 1; !isSent; attempt++) {
          try { await producer.send(record); isSent = true; await database.save(); } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
      'await database.save();',
      '',
    ],
    [
      'the failure of the resend is only logged',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          try { await producer.send(record); } catch (lastError) { console.error(lastError); }
        }
        await producer.commitTransaction();
      }`,
      'console.error(lastError);',
      'await producer.close(); throw lastError;',
    ],
    [
      'an outer handler returns normally',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try {
          try { await producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await producer.send(record);
          }
          await producer.commitTransaction();
        } catch (error) {
          await producer.close();
          return false;
        }
      }`,
      'return false;',
      'throw error;',
    ],
    [
      'a finally commits after the last failure',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        } finally { await producer.commitTransaction(); }
      }`,
      'finally ',
      '',
    ],
    [
      'the commit is left to the caller, which may commit after a failure',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        // committed by the caller
      }`,
      '// committed by the caller',
      'await producer.commitTransaction();',
    ],
    [
      'a finally discards the error',
      `export async function publish(producer, record) {
        await producer.beginTransaction();
        try {
          try { await producer.send(record); } catch (error) {
            if (error.name !== 'TimeoutException') throw error;
            await producer.send(record);
          }
          await producer.commitTransaction();
        } finally {
          await producer.close();
          return true;
        }
      }`,
      'return true;',
      '',
    ],
  ])('not if %s', expectExcluded);
});

// If another call begins between the added abort and begin, that handler would abort its transaction.
describe('an outer handler aborts after every error', () => {
  it.each([
    ['without a guard', 'await producer.abortTransaction();'],
    ['with a callback as its guard', 'await producer.abortTransaction().catch(() => producer.close());'],
    ['in a try of its own', 'try { await producer.abortTransaction(); } catch { await producer.close(); }'],
  ])('does not restart if it does so %s', (_name, abort) => {
    const code = `export async function publish(producer, record) {
      await producer.beginTransaction();
      try {
        try { await producer.send(record); } catch (error) {
          if (error.name !== 'TimeoutException') throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      } catch (error) {
        ${abort}
        throw error;
      }
    }`;

    expect(restarted(code)).toBeUndefined();
    expect(restarted(code.replace(abort, 'await producer.close();'))).toMatch(RESTART);
  });
});

describe('the project has no client that a wrapper could hide', () => {
  const code = `export async function publish(producer, record) {
    await producer.beginTransaction();
    try { await producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await producer.send(record);
    }
    await producer.commitTransaction();
  }`;

  it.each<[string, Files]>([
    ['its manifest names kafkajs', { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' }],
    [
      'its manifest has an alias of Platformatic',
      { 'package.json': '{ "dependencies": { "kafka": "npm:@platformatic/kafka@1" } }' },
    ],
    [
      'another package of the workspace names kafkajs',
      {
        'package.json': '{ "workspaces": ["wrapper"] }',
        'wrapper/package.json': '{ "dependencies": { "kafkajs": "2" } }',
      },
    ],
    [
      "npm's lock file names kafkajs",
      { 'package-lock.json': '{ "packages": { "node_modules/kafkajs": {} } }' },
    ],
    [
      "pnpm's lock file names Platformatic",
      { 'pnpm-lock.yaml': "packages:\n  '@platformatic/kafka@1.0.0': {}" },
    ],
    ['its lock file is binary', { 'bun.lockb': '\0' }],
  ])('not if %s', (_name, files) => {
    expect(restarted(code, 'publish.js', files)).toBeUndefined();
  });

  it('is not stopped by a package with a similar name', () => {
    const files = { 'yarn.lock': '"@opentelemetry/instrumentation-kafkajs@^0.7.0":' };

    expect(restarted(code, 'publish.js', files)).toMatch(RESTART);
  });

  it('keeps CRLF line endings', () => {
    const fixed = restarted(code.replaceAll('\n', '\r\n'));

    expect(fixed).toMatch(RESTART);
    expect(fixed).not.toMatch(/[^\r]\n/);
  });
});

describe('in TypeScript, the type has abortTransaction()', () => {
  const code = `import { createProducer } from './kafka.js';
  const producer = createProducer();
  export async function publish(record: string) {
    await producer.beginTransaction();
    try { await producer.send(record); } catch (error) {
      if ((error as Error).name !== 'TimeoutException') throw error;
      await producer.send(record);
    }
    await producer.commitTransaction();
  }`;
  const FACTORY = 'export declare function createProducer(): Producer;';

  it.each<[string, Files]>([
    ['an interface', { 'kafka.d.ts': `${FACTORY} interface Producer { abortTransaction(): Promise<void> }` }],
    [
      'a base type with an optional parameter',
      {
        'kafka.d.ts': `${FACTORY} interface Base { abortTransaction: (ms?: number) => Promise<void> } interface Producer extends Base {}`,
      },
    ],
    [
      'a class of an installed package',
      {
        'kafka.ts': "export * from '@acme/kafka';",
        'node_modules/@acme/kafka/package.json': '{ "types": "lib/index.d.ts" }',
        'node_modules/@acme/kafka/lib/index.d.ts': `import { Producer } from './producer.js'; ${FACTORY}`,
        'node_modules/@acme/kafka/lib/producer.d.ts':
          'export declare class Producer { abortTransaction(): Promise<void> }',
      },
    ],
  ])('reads %s', (_name, files) => {
    expect(restarted(code, 'publish.ts', files)).toMatch(RESTART);
  });

  it.each([
    ['lacks the method', 'interface Producer { send(record: string): Promise<void> }'],
    ['needs an argument', 'interface Producer { abortTransaction(reason: string): Promise<void> }'],
    ['has it as an optional method', 'interface Producer { abortTransaction?(): Promise<void> }'],
    ['has it as a private method', 'declare class Producer { private abortTransaction(): Promise<void> }'],
    [
      'omits it',
      "interface Full { abortTransaction(): Promise<void> } type Producer = Omit<Full, 'abortTransaction'>;",
    ],
    ['cannot be read', "import { Producer } from 'not-installed';"],
  ])('not if the type %s', (_name, declaration) => {
    expect(restarted(code, 'publish.ts', { 'kafka.d.ts': `${declaration} ${FACTORY}` })).toBeUndefined();
  });

  it('not if the callback has a return type that an async function cannot have', () => {
    const callback = `export async function publish(producer: any, record: string) {
      await producer.beginTransaction();
      await producer.send(record).catch((error: Error): unknown => {
        if (error.name !== 'TimeoutException') throw error;
        return producer.send(record);
      });
      await producer.commitTransaction();
    }`;

    expect(restarted(callback, 'publish.ts')).toBeUndefined();
    expect(restarted(callback.replace('unknown', 'Promise<unknown>'), 'publish.ts')).toMatch(RESTART);
  });

  it('not if a directive hides a type error of the begin', () => {
    const optional = `interface Producer { abortTransaction(): Promise<void> }
    export async function publish(producer: Producer | undefined, record: string) {
      // @ts-expect-error It is set at start-up.
      await producer.beginTransaction();
      // @ts-expect-error
      try { await producer.send(record); } catch (error) {
        if ((error as Error).name !== 'TimeoutException') throw error;
        // @ts-expect-error
        await producer.send(record);
      }
      // @ts-expect-error
      await producer.commitTransaction();
    }`;
    const required = optional.replace(' | undefined', '').replaceAll('@ts-expect-error', '');

    expect(restarted(optional, 'publish.ts')).toBeUndefined();
    expect(restarted(required, 'publish.ts')).toMatch(RESTART);
  });

  it('needs no type if the file calls the method', () => {
    expect(
      restarted(`${code}\nexport const cancel = () => producer.abortTransaction();`, 'publish.ts'),
    ).toMatch(RESTART);
  });
});
