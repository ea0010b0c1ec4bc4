/* A class of the project that gets a send's callback is read only if it may retry. */
import { expect, it } from 'vitest';
import { RESEND } from '../main-rules.js';
import { TestProject } from '../project/project.js';
import { KAFKAJS, transaction } from '../twins.js';

const SEND = "await this.wrapper.run(() => tx.send({ topic: 't', messages }));";
const IN_FIELD = 'wrapper = new Wrapper();';
const INJECTED = 'constructor(private wrapper: Wrapper) {}';

const reportsWith = (members: string, source: string, others = {}): string[] =>
  new TestProject({
    ...others,
    'wrapper.ts': `export class Wrapper { ${members} }`,
    'orders.ts': `${KAFKAJS} import { Wrapper } from './wrapper';
      export class Orders {
        ${source}
        async publish(messages) {
          const producer = make();
          try { await producer.connect(); ${transaction(SEND)} } finally { await producer.disconnect(); }
        }
      }`,
  }).lint('orders.ts');

const LOOP = `constructor(private attempts = 3) {}
  async run(task) { for (let n = 1; ; n++) try { return await task(); } catch (e) { if (n >= this.attempts) throw e; } }`;

it.each([
  ['retries in a loop', LOOP, [RESEND]],
  [
    'retries by recursion',
    'async run(task, left = 2) { try { return await task(); } catch (e) { if (!left) throw e; return this.run(task, left - 1); } }',
    [RESEND],
  ],
  ['retries once', 'run(task) { return task().catch(() => task()); }', [RESEND]],
  [
    'has an optional fallback',
    `constructor(private options = {}) {}
    async run(task) { try { return await task(); } catch (e) { if (this.options.fallback) return this.options.fallback(); throw e; } }`,
    [],
  ],
  [
    'drains a queue of closures',
    `waiting = []; isBusy = false;
    run(task) {
      return new Promise((resolve, reject) => {
        this.waiting.push(async () => { try { resolve(await task()); } catch (e) { reject(e); } });
        void this.drain();
      });
    }
    async drain() {
      if (this.isBusy) return;
      this.isBusy = true;
      while (this.waiting.length) { const next = this.waiting.shift(); await next(); }
      this.isBusy = false;
    }`,
    [],
  ],
])('judges a class that %s', (_name, members, rules) => {
  expect([IN_FIELD, INJECTED].map((source) => reportsWith(members, source))).toEqual([rules, rules]);
});

// The arguments of an injected instance are unknown.
it('has a known false report for an injected retry class that is set to one attempt', () => {
  const app =
    "import { Orders } from './orders'; import { Wrapper } from './wrapper'; export default new Orders(new Wrapper(1));";

  expect(reportsWith(LOOP, INJECTED, { 'app.ts': app })).toEqual([RESEND]);
});
