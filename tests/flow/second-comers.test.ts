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
