import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

const retrying = (
  declarations: string,
  source: string,
  inHandler: string,
  atFirst = '',
): string => `${KAFKAJS}
  ${declarations}
  export async function run(m, context: { own: import('kafkajs').Producer; recycle(): Promise<void> }) {
    for (let attempt = 0; ; attempt++) {
      ${atFirst}
      const tx = await ${source}.transaction();
      try { await tx.send(m); } catch (error) {
        await undo(tx);
        if (attempt > 8) throw error;
        ${inHandler}
        continue;
      }
      return tx.commit();
    }
  }`;

describe('a handler that gives up what has the producer', () => {
  const GLOBAL = 'const get = () => (globalThis.own ??= make());';
  const LAZY = 'let own; const get = () => (own ??= make()); get.reset = () => { own = undefined; };';
  const SINGLE = 'class One { static it; own = make(); static get() { return (One.it ??= new One()); } }';
  const SESSION = 'class Session { own = make(); } let session = new Session();';

  itLeavesAlone(retrying, [
    [GLOBAL, 'get()', 'globalThis.own = undefined;'],
    [LAZY, 'get()', 'get.reset();'],
    [SINGLE, 'One.get().own', 'One.it = undefined;'],
    [SESSION, 'session.own', 'session = new Session();'],
    ['', 'context.own', 'await context.recycle();'],
    ['const slots = [make(), make()];', 'slots[m.slot]', 'slots[m.slot] = make();'],
  ]);
  itReports('no-futile-retry', retrying, [
    [GLOBAL, 'get()', 'globalThis.other = undefined;'],
    [SESSION, 'session.own', ''],
    ['', 'context.own', 'await library.database.reconnect();'],
  ]);
});

describe('a producer that is made at the beginning of an attempt', () => {
  itLeavesAlone(retrying, [
    ['', 'producer', '', 'if (attempt > 0) producer = make();'],
    ['', 'producer', '', 'if (attempt) producer = make();'],
    ['', 'producer', '', 'const isRetry = attempt !== 0; if (isRetry) producer = make();'],
    ['function get(isFresh) { if (isFresh) producer = make(); return producer; }', 'get(attempt > 0)', ''],
  ]);
  itReports('no-futile-retry', retrying, [
    ['', 'producer', '', 'if (attempt > 5) producer = make();'],
    ['', 'producer', '', 'if (attempt > 0) await sleep(1);'],
  ]);
});

describe('a list of producers that are tried one after the other', () => {
  const program = (each: string): string => `${KAFKAJS}
    const standbys = [make(), make()];
const own = kafka.producer({ transactionalId: 'u', idempotent: true, maxInFlightRequests: 1 });
    export async function run(m) {
      let last;
      for (const standby of standbys) {
        const tx = await ${each}.transaction();
        try { await tx.send(m); } catch (error) { await undo(tx); last = error; continue; }
        return tx.commit();
      }
      throw last;
    }`;

  itLeavesAlone(program, [['standby']]);
  itReports('no-futile-retry', program, [['own']]);
});

describe('a function that calls itself for another attempt', () => {
  const program = (atFirst: string): string => `${KAFKAJS}
    export async function run(m, attempt = 0) {
      ${atFirst}
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (error) {
        await undo(tx);
        if (attempt > 3) throw error;
        return run(m, attempt + 1);
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [['if (attempt) producer = make();']]);
  itReports('no-futile-retry', program, [['if (attempt) await sleep(1);']]);
});

describe('a transaction that is begun anew in later turns', () => {
  const program = (start: string, isLater: string): string => `${KAFKAJS}
    export async function run(m) {
      let tx = await producer.transaction();
      for (let attempt = ${start}; ; attempt++) {
        if (${isLater}) { await tx.abort(); tx = await producer.transaction(); }
        try { await tx.send(m); break; } catch (error) {
          if (attempt < 8 && error instanceof KafkaJSNumberOfRetriesExceeded) continue;
          await undo(tx);
          throw error;
        }
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    ['0', 'attempt > 0'],
    ['0', 'attempt >= 1'],
    ['1', 'attempt !== 1'],
    ['1', '!(attempt < 2)'],
  ]);
  itReports('no-transactional-send-retry', program, [
    ['0', 'attempt > 1'],
    ['0', 'attempt >= 2'],
    ['0', 'attempt === 1'],
  ]);
});
