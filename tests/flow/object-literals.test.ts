import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a method that a handler calls on its own object', () => {
  const program = (members: string, behind = ''): string => `${KAFKAJS}
    export const service = {
      ${members},
      async run(m) { try { await write(m); } catch (error) { this.failed(error); } },
    };
    ${behind}`;

  itLeavesAlone(program, [
    [`failed(error) { throw error; }`],
    [`last: null, failed(error) { this.last = error; }`],
    [`errors: [], failed(error) { this.errors.push(error); }`],
    [`failed(error) { console.error(error); }, ...library.hooks`],
    [`failed(error) { console.error(error); }`, `service.failed = library.failed;`],
    [
      `isBroken: false,
      failed() { this.isBroken = true; },
      async ensure() { if (this.isBroken) { await producer.disconnect(); producer = make(); } }`,
    ],
  ]);
  itReports('require-application-recoverable-path', program, [
    [`failed(error) { console.error(error); }`],
    [`failed: (error) => console.error(error)`],
    [`...library.hooks, failed(error) { console.error(error); }`],
  ]);
});

describe('a flag of an object that says whether the commit was tried', () => {
  const program = (marking: string): string => `${KAFKAJS}
    export const service = {
      isCommitting: false,
      mark() { this.isCommitting = true; },
      async run(m) {
        const tx = await producer.transaction();
        this.isCommitting = false;
        try { await tx.send(m); ${marking} await tx.commit(); } catch (error) {
          if (!this.isCommitting) await undo(tx);
          throw error;
        }
      },
    };`;

  itLeavesAlone(program, [[`this.isCommitting = true;`], [`this.mark();`]]);
  itReports('no-abort-after-commit', program, [['']]);
});

describe('the producer of an object', () => {
  const program = (renewing: string): string => `${KAFKAJS}
    export const service = {
      own: make(),
      async get() { this.own ??= make(); return this.own; },
      async renew() { ${renewing} },
      async run(m) {
        for (let attempt = 0; ; attempt++) {
          const tx = await (await this.get()).transaction();
          try { await tx.send(m); } catch (error) {
            await undo(tx);
            if (attempt > 2) throw error;
            await this.renew();
            continue;
          }
          return tx.commit();
        }
      },
    };`;

  itLeavesAlone(program, [[`this.own = make();`], [`this.own = null;`]]);
  itReports('no-futile-retry', program, [[`await sleep(1);`]]);
});

describe('the parts of a service that a framework puts together', () => {
  const program = (handler: string): string => `${KAFKAJS}
    export default {
      started() { this.own = make(); },
      methods: {
        async put(m) {
          const tx = await this.own.transaction();
          try { await tx.send(m); } catch (error) { await undo(tx); ${handler} }
          await tx.commit();
        },
      },
    };`;

  itLeavesAlone(program, [['throw error;']]);
  itReports('require-application-recoverable-path', program, [['return;']]);
});

describe('methods on a prototype', () => {
  const methods = (ending: string): string => `{
    end(tx) { return tx.commit(); },
    async run(m) {
      const tx = await this.own.transaction();
      try { await tx.send(m); ${ending} } catch (error) { await undo(tx); throw error; }
    },
  }`;
  const program = (given: string): string => `${KAFKAJS}
    export function Service() { this.own = make(); }
    ${given.replace('METHODS', methods('await this.end(tx);'))}`;

  itReports('no-abort-after-commit', program, [
    ['Service.prototype = METHODS;'],
    ['Object.assign(Service.prototype, METHODS);'],
  ]);
});

describe('a handle that is spread into another object', () => {
  const program = (inside: string, behind: string, copy = '{ ...tx }'): string => `${KAFKAJS}
    async function open() {
      const tx = await producer.transaction();
      const { isActive, ...rest } = tx;
      return ${copy};
    }
    export async function run(m) {
      const work = await open();
      try { await work.send(m); ${inside} } catch (error) { await undo(work); throw error; }
      ${behind}
    }`;

  itLeavesAlone(program, [
    ['', 'await work.commit();'],
    ['', 'await work.commit();', 'Object.assign({}, tx)'],
    ['', 'await work.commit();', 'rest'],
  ]);
  itReports('no-abort-after-commit', program, [['await work.commit();', '']]);
});
