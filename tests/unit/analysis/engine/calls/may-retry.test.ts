/* A class of the project that gets a send's callback is read only if it may retry. */
import { expect, it } from 'vitest';
import { RESEND } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const SEND = "await this.wrapper.run(() => tx.send({ topic: 't', messages }));";
const IN_FIELD = 'wrapper = new Wrapper();';
const INJECTED = 'constructor(private wrapper: Wrapper) {}';

const reportsWith = (members: string, source: string, others = {}): string[] =>
  new TestProject({
    ...others,
    'wrapper.ts': `import pRetry from 'p-retry'; import persist from 'async-retry'; export class Wrapper { ${members} }`,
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
    'retries through another method',
    'run(task) { return this.go(task, 2); } async go(work, left) { try { return await work(); } catch (e) { if (!left) throw e; } return this.go(work, left - 1); }',
    [RESEND],
  ],
  [
    'retries in an inner function',
    'run(task) { let left = 2; const go = () => task().catch((e) => { if (!left--) throw e; return go(); }); return go(); }',
    [RESEND],
  ],
  [
    'only has a method that is named like a retry',
    `constructor(private options = {}) {}
    attempt(task) { return task(); }
    async run(task) { try { return await this.attempt(task); } catch (e) { if (this.options.fallback) return this.options.fallback(); throw e; } }`,
    [],
  ],
  [
    'passes its callback on, and has an optional fallback',
    `constructor(private options = {}) {}
    timed(task) { return task(); }
    async run(task) { try { return await this.timed(task); } catch (e) { if (this.options.fallback) return this.options.fallback(); throw e; } }`,
    [],
  ],
  [
    'drains a queue by recursion',
    `waiting = []; isBusy = false;
    run(task) { return new Promise((resolve, reject) => { this.waiting.push({ task, resolve, reject }); this.next(); }); }
    async next() {
      const job = !this.isBusy && this.waiting.shift();
      if (!job) return;
      this.isBusy = true;
      try { job.resolve(await job.task()); } catch (e) { job.reject(e); } finally { this.isBusy = false; this.next(); }
    }`,
    [],
  ],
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
it('knownFalse: an injected retry class that is set to one attempt', () => {
  const app =
    "import { Orders } from './orders'; import { Wrapper } from './wrapper'; export default new Orders(new Wrapper(1));";

  expect(reportsWith(LOOP, INJECTED, { 'app.ts': app })).toEqual([RESEND]);
});
