/* A costly run drops paths, and still finds the mistakes. Work is counted, not timed. */
import { describe, expect, it } from 'vitest';
import { analyse } from '../../../../../src/analysis/index.ts';
import { checked } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { ABORT, KAFKAJS, transaction } from '../../../../harness/twins.ts';
import { withCostlySteps } from '../../../../harness/costly-steps.ts';

const times = (length: number, make: (n: number) => string): string =>
  Array.from({ length }, (_, n) => make(n)).join('\n');

const SEND = "await tx.send({ topic: 't', messages });";
const publisher = (send = SEND): string => `${KAFKAJS}
  let producer;
  async function publish(messages) {
    try {
      if (!producer) { producer = make(); await producer.connect(); }
      const tx = await producer.transaction();
      try { ${send} } catch (error) { ${ABORT} throw error; }
      await tx.commit();
    } catch (error) {
      producer = undefined;
      throw error;
    }
  }`;

const flags = (count: number): string => times(count, (n) => `let flag${n} = false;`);
const toggles = (count: number): string =>
  times(
    count,
    (n) =>
      `if (flag${n}) console.log(${n}); try { await source.step${n}(); flag${n} = false; } catch { flag${n} = true; }`,
  );
const ATTEMPT = 'try { await publish(await source.next()); } catch (error) { console.warn(error); }';

const CALLERS = {
  'a loop': `export async function run(source) { ${flags(3)} while (source.isOpen()) { ${toggles(3)} ${ATTEMPT} } }`,
  'a recursion': `export async function run(source) { ${flags(6)} ${toggles(6)}
    try { await publish(await source.next()); } catch { await run(source.left()); await run(source.right()); await run(source.rest()); } }`,
  'nested calls': `async function level0(source) { ${ATTEMPT} }
    ${times(3, (n) => `async function level${n + 1}(source) { await level${n}(source); await level${n}(source); }`)}
    export const run = (source) => level3(source);`,
};

describe.each(Object.entries(CALLERS))('a transaction in %s', (_, caller) => {
  it('takes at least a quarter fewer steps, and reaches no limit', () => {
    const source = sourceOf(`${publisher()} ${caller}`);
    const { budget, findings, limits } = analyse(source);

    expect([...findings, ...limits].filter(({ kind }) => kind !== 'ignored-failure')).toEqual([]);
    expect(budget.spent).toBeLessThan(withCostlySteps(Infinity, () => analyse(source).budget.spent) * 0.75);
  });

  it('has its resend reported', () => {
    const { findings } = analyse(sourceOf(`${publisher(`try { ${SEND} } catch { ${SEND} }`)} ${caller}`));

    expect(findings.map(({ kind }) => kind)).toContain('resend');
  });
});

it('gives up on nested calls that return the producer, which no stage skips', () => {
  const { budget, findings, limits } = analyse(
    sourceOf(`${publisher()}
    async function level0(source) { ${ATTEMPT} return make(); }
    ${times(12, (n) => `async function level${n + 1}(source) { await level${n}(source); return level${n}(source); }`)}
    export const run = (source) => level12(source);`),
  );

  expect([...findings, ...limits].map(({ kind }) => kind)).toEqual([]);
  expect(budget.spent).toBeLessThan(60_000);
});

it('has `check` name a function that gives up on a broken producer', async () => {
  const { root } = new TestProject({
    'relay.js': `${KAFKA_MODULE}
      export async function run(messages) { try { ${transaction()} } catch { await level14(messages); } }
      async function level0(source) { ${'source.size + 1;'.repeat(600)} }
      ${times(14, (n) => `async function level${n + 1}(source) { await level${n}(producer); await level${n}(producer); }`)}`,
  });
  const { notes } = await checked(root);

  expect(notes.filter(({ reason }) => reason === 'step-limit')).toMatchObject([{ line: 3 }]);
});

describe('a retry in the last handler of a dispatcher', () => {
  function checkDispatcher(handlers: number): ReturnType<typeof checked> {
    const saves = times(6, (n) => `if (event.a${n}) await database.save${n}(event);`);
    const once = 'await publish([event]);';
    const twice = `try { ${once} } catch { ${once} }`;
    const { root } = new TestProject({
      'publish.js': `${KAFKA_MODULE}
        let tail = producer.connect();
        export function publish(messages) {
          const result = tail.then(async () => { ${transaction()} });
          tail = result.catch(() => {});
          return result;
        }`,
      'main.js': `import { publish } from './publish.js';
        export async function dispatch(event) {
          switch (event.type) { ${times(handlers, (n) => `case ${n}: return handle${n}(event);`)} }
        }
        ${times(handlers, (n) => `async function handle${n}(event) { ${saves} ${n === handlers - 1 ? twice : once} }`)}`,
    });
    return checked(root, 'main.js');
  }

  it('is reported among 10 handlers', async () => {
    expect((await checkDispatcher(10)).reports).toMatchObject([{ rule: 'no-futile-retry' }]);
  });

  // knownMiss: all branches share the steps of one caller, which run out before the last one.
  it('gets only a note among 120 handlers', async () => {
    expect(await checkDispatcher(120)).toMatchObject({
      reports: [],
      notes: [{ line: 3, reason: 'step-limit' }],
    });
  });
});

it('drops no path of a small program', () => {
  expect(analyse(sourceOf(publisher())).prunedFunctions).toEqual([]);
});

it('joins the forks inside one expression', () => {
  const { budget, limits } = analyse(
    sourceOf(`${publisher()}
    const HEX = [];
    for (let n = 0; n < 256; n++) HEX.push(n.toString(16).padStart(2, '0'));
    const idOf = (bytes) => ${times(16, (n) => `HEX[bytes[${n}]] +`)} '';
    export const run = (bytes) => publish([{ key: idOf(bytes), value: '' }]);`),
  );

  expect(limits).toEqual([]);
  expect(budget.spent).toBeLessThan(20_000);
});

it('has `explain` name the functions with dropped paths', async () => {
  const code = `${publisher()}\n${CALLERS['a loop']}`;
  const { out } = await invoked(['explain', 'relay.js'], new TestProject({ 'relay.js': code }).root);

  expect(out.split('so reports may be missing:\n')[1]).toContain(
    `relay.js:${publisher().split('\n').length + 1}`,
  );
  expect(out).not.toContain('Nothing stopped');
});

it.each([
  ['an autofix', '', { fix: {} }],
  ['an autofix, if paths were dropped in another function', CALLERS['a loop'], { fix: {} }],
  [
    'an editor fix, if paths were dropped in a caller',
    CALLERS['a loop'].replace('while', 'await cancel(); while'),
    { suggestions: [{ tier: 'partial' }] },
  ],
])('offers %s', async (_, caller, expected) => {
  const { root } = new TestProject({
    'relay.js': `${publisher()} ${caller}
      const other = make();
      await other.connect();
      export async function cancel() {
        try {
          const tx = await other.transaction();
          try { await tx.abort(); } catch { await tx.abort(); }
        } catch { process.exit(1); }
      }`,
  });
  const { reports } = await checked(root);

  expect(reports.filter(({ rule }) => rule === 'no-abortable-handling-around-abort')).toMatchObject([
    expected,
  ]);
});

describe('a caller that runs out of steps after a checked transaction', () => {
  /** Constructors are never skipped. `new Part0()` runs 2 ** 10 of them. */
  const BUSYWORK = `${times(10, (n) => `class Part${n} { constructor(value) { new Part${n + 1}(value); new Part${n + 1}(value); } }`)}
    class Part10 { constructor(value) { ${'value.size + 1;'.repeat(100)} } }`;
  const project = (): TestProject =>
    new TestProject({
      'publish.js': `${KAFKA_MODULE} export async function publish(messages) { ${transaction()} }`,
      'main.js': `import { publish } from './publish.js';
        export async function run(messages) { await publish(messages); new Part0(messages); }
        ${BUSYWORK}`,
    });

  it('gets a note and no error', async () => {
    const { code, reports, notes } = await checked(project().root, 'main.js');

    expect({ code, reports, notes }).toMatchObject({
      code: 0,
      reports: [],
      notes: [{ line: 2, reason: 'step-limit' }],
    });
  });

  it('fails with --error-on-unchecked', async () => {
    expect((await checked(project().root, 'main.js', '--error-on-unchecked')).code).toBe(1);
  });
});

describe('a transaction that only some paths through its loops reach', () => {
  const relay = (work: string): string => `export async function run(feed) {
    for await (const event of feed) {
      const messages = [];
      let lag = null;
      for (const [name, rows] of [${times(8, (n) => `['kind${n}', event.rows${n}],`)}]) {
        for (const row of rows) {
          if (row.time) lag = Date.now() - row.time;
          messages.push({ value: JSON.stringify({ name, row }) });
        }
      }
      if (!messages.length) continue;
      ${work}
      console.log(lag);
    }
  }`;

  it.each([
    [
      'in the same function',
      `const producer = make(); await producer.connect(); ${transaction(`try { ${SEND} } catch { ${SEND} }`)}`,
      'resend',
    ],
    ['in a helper', 'await publish(messages).catch(() => publish(messages));', 'replay'],
  ])('is checked %s', (_, work, kind) => {
    const { findings } = withCostlySteps(0, () => analyse(sourceOf(`${publisher()} ${relay(work)}`)));

    expect(findings.map((finding) => finding.kind)).toContain(kind);
  });
});

it('keeps the path on which a counter leads from a failed send to the commit', () => {
  const source = sourceOf(`${KAFKAJS}
    export async function run(source, batches) {
      const producer = make();
      await producer.connect();
      const tx = await producer.transaction();
      let sent = 0;
      try {
        for (const messages of batches) {
          if (source.isWanted(messages)) { ${SEND} sent += 1; }
          await tx.sendOffsets(source.offsets());
        }
      } catch (error) {
        console.warn(error);
      }
      if (sent > 0) await tx.commit();
    }`);
  const kindsWith = (steps: number): string[] =>
    withCostlySteps(steps, () => analyse(source)).findings.map(({ kind }) => kind);

  for (const steps of [100, 200, 400]) expect(kindsWith(steps)).toEqual(kindsWith(Infinity));
  expect(kindsWith(Infinity)).toContain('commit-after-failed-send');
});
