import { describe } from 'vitest';
import { itLeavesAlone, itReports, KAFKAJS } from './variations.js';

const WRITE_WITH = `async function writeWith(p, messages) {
  const tx = await p.transaction();
  try { await tx.send({ topic: 't', messages }); } catch (e) { await undo(tx); throw e; }
  await tx.commit();
}`;

describe('a handler that looks for its producer in a cache', () => {
  const program = (handling: string): string => `${KAFKAJS}\n${WRITE_WITH}
    const producers = new Map();
    export async function handle(partition, messages) {
      let own = producers.get(partition);
      if (!own) { own = make(); producers.set(partition, own); }
      try { await writeWith(own, messages); } catch (e) { console.error(e); await drop(partition); }
    }
    async function drop(partition) {
      const found = producers.get(partition);
      ${handling}
    }`;

  itLeavesAlone(program, [['if (!found) return; producers.delete(partition); await found.disconnect();']]);
  itReports('require-application-recoverable-path', program, [
    ['if (!found) return; console.warn(partition);'],
    ['if (!found || !library.isStrict) return; producers.delete(partition); await found.disconnect();'],
  ]);
});

describe('a handler that asks whether another call has replaced the producer', () => {
  const program = (before: string, handling: string): string => `${KAFKAJS}\n${WRITE_WITH}
    export class Publisher {
      session; generation = 0;
      async publish(messages, most) {
        const session = (this.session ??= { id: library.id(), producer: make() });
        ${before}
        try { await writeWith(session.producer, messages); } catch (e) { console.error(e); ${handling} }
      }
    }`;
  const CLOSE = 'await session.producer.disconnect();';

  itLeavesAlone(program, [
    ['', `if (this.session?.id === session.id) { this.session = undefined; ${CLOSE} }`],
    ['const seen = this.generation;', `if (seen !== this.generation) return; this.generation++; ${CLOSE}`],
  ]);
  itReports('require-application-recoverable-path', program, [
    ['', `if (messages.length === most) { ${CLOSE} }`],
    ['const seen = this.generation;', 'if (seen !== this.generation) return; this.generation++;'],
  ]);
});

describe('a handler that closes the producer when it has counted enough failures', () => {
  itReports(
    'no-futile-retry',
    (limit) => `${KAFKAJS}
      export async function run(messages, most) {
        let failures = 0;
        for (;;) {
          try { return await write(messages); } catch (e) {
            failures++;
            if (failures === ${limit}) { failures = 0; await producer.disconnect(); throw e; }
          }
        }
      }`,
    [['most']],
  );
});

describe('a table of what a class does in each state', () => {
  const program = (down: string): string => `${KAFKAJS}\n${WRITE_WITH}
    export class Publisher {
      producer = make();
      #onEnter = { down: async () => { ${down} } };
      async #enter(state) { await this.#onEnter[state](); }
      async publish(messages) {
        try { await writeWith(this.producer, messages); } catch (e) { console.error(e); await this.#enter('down'); }
      }
    }`;

  itLeavesAlone(program, [['await this.producer.disconnect();']]);
  itReports('require-application-recoverable-path', program, [["console.warn('down');"]]);
});

describe('a handler that leaves the new producer to other code of its class', () => {
  const program = (member: string, before: string, handling: string): string => `${KAFKAJS}\n${WRITE_WITH}
    import { OnEvent } from '@nestjs/event-emitter';
    import { Subject, exhaustMap } from 'rxjs';
    export class Publisher {
      own = make(); failures = 0; broken$ = new Subject();
      ${member} async renew() { await this.own.disconnect(); this.own = make(); this.failures = 0; }
      async publish(messages) {
        ${before}
        try { await writeWith(this.own, messages); } catch (e) { console.error(e); ${handling} }
      }
    }`;
  const subscribed = (work: string): string =>
    `constructor() { this.broken$.pipe(exhaustMap(() => ${work})).subscribe(); }`;

  itLeavesAlone(program, [
    ['', 'if (this.failures > 0) await this.renew();', 'this.failures++;'],
    ['', 'if (this.failures >= 1) await this.renew();', 'this.failures += 1;'],
    [subscribed('this.renew()'), '', 'this.broken$.next();'],
    ["@OnEvent('broken')", '', "await library.events.emitAsync('broken');"],
  ]);
  itReports('require-application-recoverable-path', program, [
    ['', 'if (this.failures >= 3) await this.renew();', 'this.failures++;'],
    ['stop() { if (this.failures) process.exit(1); }', '', 'this.failures++;'],
    [subscribed('library.count()'), '', 'this.broken$.next();'],
    ["@OnEvent('rotated')", '', "await library.events.emitAsync('broken');"],
  ]);
});

describe('a cache of a library', () => {
  const program = (handling: string): string => `${KAFKAJS}\n${WRITE_WITH}
    const cache = new library.LRUCache({ max: 10 });
    export async function publish(key, messages) {
      let own = cache.get(key);
      if (!own) { own = make(); cache.set(key, own); }
      try { await writeWith(own, messages); } catch (e) { console.error(e); ${handling} }
    }`;

  itLeavesAlone(program, [['cache.delete(key);']]);
  itReports('require-application-recoverable-path', program, [['library.pending.delete(key);']]);
});

describe('a producer that is put somewhere after an error', () => {
  const program = (factory: string, handling: string): string => `${KAFKAJS}\n${WRITE_WITH}
    import type { Producer } from 'kafkajs';
    import { createPool } from 'generic-pool';
    const pool = createPool<Producer>({ create: make, ${factory} }, { testOnBorrow: true });
    const graveyard = [];
    export async function publish(messages) {
      const own = await pool.acquire();
      try { await writeWith(own, messages); } catch (e) { ${handling} throw e; }
    }`;

  itLeavesAlone(program, [
    ['validate: library.isGood', 'await pool.release(own);'],
    ['', 'graveyard.push(own);'],
  ]);
  itReports('no-defunct-producer-reuse', program, [
    ['', 'await pool.release(own);'],
    ['', 'library.route({ validate: true }); await pool.release(own);'],
  ]);
});

describe('a producer that a handler takes out of its holder', () => {
  itLeavesAlone(
    (handling) => `${KAFKAJS}
      const state = {};
      const current = () => (state.own ||= make());
      export async function run(records) {
        for (const record of records)
          try { const tx = await current().transaction(); await tx.send(record); await tx.commit(); } catch (e) { console.error(e); ${handling} }
      }`,
    [['const { own } = state; delete state.own; await own?.disconnect();']],
  );
});
