/* Ordinary code that resembles a replay, each beside a real one. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const REPLAY = 'no-replay-after-commit';

/** Stands before each program. `publish()` is correct, and rethrows the error of a failed commit. */
const PUBLISHER = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
export async function publish(event) {
  const producer = make();
  try {
    await producer.connect();
    const tx = await producer.transaction();
    try { await tx.send({ topic: 't', messages: [{ value: JSON.stringify(event) }] }); }
    catch (failure) { await tx.abort().catch(console.warn); throw failure; }
    await tx.commit();
  } finally { await producer.disconnect(); }
}`;

const reportsOn = (code: string): string[] =>
  lint(code, 'program.ts')
    .filter(({ rule }) => rule !== 'no-futile-retry')
    .map(({ line, rule }) => `${line} ${rule}`);

/** Expects a replay on each line that ends in `// replay`, and no other report. */
function expectReplay(program: string): void {
  const code = `${PUBLISHER}\n${program}`;
  const marked = code
    .split('\n')
    .flatMap((line, index) => (line.endsWith('// replay') ? [`${index + 1} ${REPLAY}`] : []));

  expect(marked).not.toEqual([]);
  expect(reportsOn(code)).toEqual(marked);
}

function expectNoReport(program: string): void {
  expect(reportsOn(`${PUBLISHER}\n${program}`)).toEqual([]);
}

describe('a pool of producers', () => {
  it('reports a batch that is requeued for a pooled producer', () => {
    expectReplay(`
      const idle = [];
      async function open() { const producer = make(); await producer.connect(); return producer; }
      async function publishPooled(messages) {
        const slot = idle.pop() ?? await open();
        try {
          const tx = await slot.transaction();
          try { await tx.send({ topic: 't', messages }); }
          catch (failure) { await tx.abort().catch(console.warn); throw failure; }
          await tx.commit();
          idle.push(slot);
        } catch (error) { await slot.disconnect(); throw error; }
      }
      export async function run(batches) {
        const queue = [...batches];
        while (queue.length > 0) { // replay
          const batch = queue.shift();
          try { await publishPooled(batch); } catch { queue.push(batch); }
        }
      }`);
  });

  it('accepts a pooled producer that sends each batch once', () => {
    expectNoReport(`
      const idle = [];
      async function open() { const producer = make(); await producer.connect(); return producer; }
      async function publishPooled(messages) {
        const slot = idle.pop() ?? await open();
        try {
          const tx = await slot.transaction();
          try { await tx.send({ topic: 't', messages }); }
          catch (failure) { await tx.abort().catch(console.warn); throw failure; }
          await tx.commit();
          idle.push(slot);
        } catch (error) { await slot.disconnect(); throw error; }
      }
      export async function run(batches) {
        const queue = [...batches];
        while (queue.length > 0) {
          const batch = queue.shift();
          try { await publishPooled(batch); } catch {}
        }
      }`);
  });

  it('reports a batch that is requeued for a pooled wrapper', () => {
    expectReplay(`
      const idle = [];
      async function open() { const producer = make(); await producer.connect(); return producer; }
      async function publishPooled(messages) {
        const slot = idle.pop() ?? { producer: await open() };
        try {
          const tx = await slot.producer.transaction();
          try { await tx.send({ topic: 't', messages }); }
          catch (failure) { await tx.abort().catch(console.warn); throw failure; }
          await tx.commit();
          idle.push(slot);
        } catch (error) { await slot.producer.disconnect(); throw error; }
      }
      export async function run(batches) {
        const queue = [...batches];
        while (queue.length > 0) { // replay
          const batch = queue.shift();
          try { await publishPooled(batch); } catch { queue.push(batch); }
        }
      }`);
  });

  it('accepts a pooled wrapper that sends each batch once', () => {
    expectNoReport(`
      const idle = [];
      async function open() { const producer = make(); await producer.connect(); return producer; }
      async function publishPooled(messages) {
        const slot = idle.pop() ?? { producer: await open() };
        try {
          const tx = await slot.producer.transaction();
          try { await tx.send({ topic: 't', messages }); }
          catch (failure) { await tx.abort().catch(console.warn); throw failure; }
          await tx.commit();
          idle.push(slot);
        } catch (error) { await slot.producer.disconnect(); throw error; }
      }
      export async function run(batches) {
        const queue = [...batches];
        while (queue.length > 0) {
          const batch = queue.shift();
          try { await publishPooled(batch); } catch {}
        }
      }`);
  });

  it('accepts a publisher that swallows the errors of a stream of records', () => {
    expectNoReport(`
      const idle = [];
      async function open() { const producer = make(); await producer.connect(); return producer; }
      async function publishPooled(messages) {
        const slot = idle.pop() ?? await open();
        try {
          const tx = await slot.transaction();
          try { await tx.send({ topic: 't', messages }); }
          catch (failure) { await tx.abort().catch(console.warn); throw failure; }
          await tx.commit();
          idle.push(slot);
        } catch (error) { await slot.disconnect(); }
      }
      export async function run(batches) {
        for await (const batch of batches) await publishPooled(batch);
      }`);
  });
});

describe('a timer', () => {
  it('reports a retry by timer', () => {
    expectReplay(`
      export async function run(job) {
        const beat = async () => {
          try { await publish(job.text); } catch { setTimeout(beat, 10); } // replay
        };
        await beat();
      }`);
  });

  it('accepts a heartbeat that is scheduled after the `try`', () => {
    expectNoReport(`
      export async function run(job) {
        const beat = async () => {
          try { await publish(job.text); } catch {}
          setTimeout(beat, 60_000);
        };
        await beat();
      }`);
  });

  it('accepts a heartbeat that is scheduled in a `finally`', () => {
    expectNoReport(`
      export async function run(job) {
        const beat = async () => {
          try { await publish(job.text); } catch {} finally { setTimeout(beat, 60_000); }
        };
        await beat();
      }`);
  });

  it('accepts a heartbeat that is scheduled in a `then`', () => {
    expectNoReport(`
      export async function run(job) {
        const beat = async () => {
          return publish(job.text).catch(console.error).then(() => setTimeout(() => beat(), 60_000));
        };
        await beat();
      }`);
  });

  it('reports a timer whose input only a success changes', () => {
    expectReplay(`
      export async function run(job) {
        const beat = async () => {
          try { await publish(job.text); await job.advance(); } catch {} setTimeout(beat, 60_000); // replay
        };
        await beat();
      }`);
  });

  it('accepts a heartbeat whose success changes something else', () => {
    expectNoReport(`
      import { db } from 'infrastructure';
      export async function run(job) {
        const beat = async () => {
          try { await publish(job.text); await db.touch(); } catch {} setTimeout(beat, 60_000);
        };
        await beat();
      }`);
  });

  // knownMiss: the timer also runs after a success, and the flag that then stops it is not considered.
  it.fails('reports a timer that stops once it has sent', () => {
    expectReplay(`
      let isSent = false;
      export async function run(job) {
        const beat = async () => {
          if (isSent) return;
          try { await publish(job.text); isSent = true; } catch {} setTimeout(beat, 10); // replay
        };
        await beat();
      }`);
  });

  it('accepts a heartbeat that only notes that it has sent', () => {
    expectNoReport(`
      let isSent = false;
      export async function run(job) {
        const beat = async () => {
          try { await publish(job.text); isSent = true; } catch {} setTimeout(beat, 10);
        };
        await beat();
      }`);
  });
});

describe('a method call between two sends', () => {
  it('reports fields that were copied once', () => {
    expectReplay(`
      export async function run(job) {
        const event = { state: job.state };
        try { await publish(event); } catch { job.markFailed(); await publish(event); } // replay
      }`);
  });

  it('accepts fields that are copied again after the call', () => {
    expectNoReport(`
      export async function run(job) {
        const event = { state: job.state };
        try { await publish(event); } catch { job.markFailed(); await publish({ state: job.state }); }
      }`);
  });

  it('reports a method of another part of the job', () => {
    expectReplay(`
      export async function run(job) {
        const audit = () => publish({ state: job.state });
        try { await audit(); } catch { job.lease.update(); await audit(); } // replay
      }`);
  });

  it("accepts a method of the fields' owner", () => {
    expectNoReport(`
      export async function run(job) {
        const audit = () => publish({ state: job.state });
        try { await audit(); } catch { job.update(); await audit(); }
      }`);
  });

  it("accepts a job's state", () => {
    expectNoReport(`
      export async function run(job) {
        const send = () => publish(job.state);
        try { await send(); } catch { await job.save(); await send(); }
      }`);
  });

  it('reports counted attempts that save their row', () => {
    expectReplay(`
      export async function run(job) {
        const send = () => publish({ total: job.total });
        for (let n = 0; n < 3; n++) try { return await send(); } catch { await job.save(); } // replay
      }`);
  });

  it('accepts a second event', () => {
    expectNoReport(`
      export async function run(job) {
        const send = () => publish({ total: job.total });
        try { await send(); } catch { await job.refund(); await send(); }
      }`);
  });
});

describe('an assignment between two sends', () => {
  it('reports attempts that are counted with `??`', () => {
    expectReplay(`
      export async function run(job) {
        try { await publish(job); } catch { job.attempts = (job.attempts ?? 0) + 1; await publish(job); } // replay
      }`);
  });

  it('reports attempts that are counted with `||`', () => {
    expectReplay(`
      export async function run(job) {
        try { await publish(job); } catch { job.attempts = 1 + (job.attempts || 0); await publish(job); } // replay
      }`);
  });

  it('reports attempts that are counted downwards', () => {
    expectReplay(`
      export async function run(job) {
        try { await publish(job); } catch { job.attempts = job.attempts - 1; await publish(job); } // replay
      }`);
  });

  it('accepts a reversal', () => {
    expectNoReport(`
      export async function run(job) {
        try { await publish(job); } catch { job.sum = job.sum * -1; await publish(job); }
      }`);
  });
});

describe('a function from a factory', () => {
  it('reports one that retries', () => {
    expectReplay(`
      const wrap = (task) => async (...args) => {
        try { await task(...args); } catch (error) { await task(...args); }
      };
      export async function run(job) {
        await wrap(() => publish(job))(); // replay
      }`);
  });

  it('accepts one that runs once', () => {
    expectNoReport(`
      const wrap = (task) => async (...args) => {
        try { await task(...args); } catch (error) { throw error; }
      };
      export async function run(job) {
        await wrap(() => publish(job))();
      }`);
  });
});

describe('a publisher in another file', () => {
  const rulesInApp = (files: Record<string, string>): string[] =>
    new TestProject({ 'bus.js': PUBLISHER, ...files }).lint('app.js');

  it("accepts a status that follows an error's message", () => {
    const app = `import { publish } from './bus.js';
      const note = (job, text) => publish({ id: job.id, text }).catch(console.error);
      export async function run(job) {
        try { await job.work(); await note(job, 'done'); } catch (error) {
          await note(job, error.message);
          await note(job, 'giving up');
        }
      }`;

    expect(rulesInApp({ 'app.js': app })).toEqual([]);
  });

  it.each([
    ['({ id: poll.id })', true],
    [
      '({ id: String(poll.id), votes: poll.votes.map((vote) => vote.id), at: new Date().toISOString() })',
      true,
    ],
    ['envelope(poll)', true],
    ['db.get(poll.id)', false],
    ['poll.votes.splice(0, 10)', false],
    ['({ id: poll.id, total })', false],
    ['totals[poll.id]', false],
    // knownFalse: only a read of a field counts as a use of a constant's state.
    ['({ id: poll.id, ...totals })', true],
  ])('judges a mapper that is named like a query by its body, `%s`', (body, isReplay) => {
    const files = {
      'events.js': `import db from 'db';
  let total = 0;
  const totals = {};
  export const count = (id) => { totals[id] = ++total; };
  const envelope = (data) => ({ data });
  export const pollEvent = (poll) => ${body};`,
      'app.js': `import { publish } from './bus.js'; import { pollEvent } from './events.js';
  export async function close(poll) {
    for (let n = 0; n < 3; n++) try { return await publish(pollEvent(poll)); } catch (error) { console.error(error); }
  }`,
    };

    expect(rulesInApp(files)).toEqual(isReplay ? [REPLAY] : []);
  });
});
