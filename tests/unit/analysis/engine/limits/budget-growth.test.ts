/* The work of the analysis grows about linearly with the length of a handler. Work is counted, not timed. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { runChecks } from '../../../../../src/analysis/results/runs/run-checks.ts';
import type { State } from '../../../../../src/analysis/domain/state.ts';
import { lowerModule } from '../../../../../src/analysis/ir/lower.ts';
import { NO_SETTINGS } from '../../../../../src/settings.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { ABORT, KAFKAJS } from '../../../../harness/twins.ts';

/* In each piece, `#` becomes a number that no other piece has, so that the branches are independent. */
const test = fc.constantFrom(
  "e.message.includes('text#')",
  '/text#/.test(String(e))',
  'policy.matches#(e)',
  'policy.is#(e) && !policy.isNot#(e)',
  'options.flag#',
  "options.flag# || e.message.startsWith('text#')",
);
const effect = fc.constantFrom(
  "console.warn('hint#');",
  'policy.notify#(e);',
  'hint = true;',
  'count++;',
  'throw e;',
  'return false;',
);
const branch = fc.tuple(test, effect).map(([condition, body]) => `if (${condition}) { ${body} }`);
const link = fc.oneof(
  fc.constantFrom(
    '.then((result) => policy.step#(result))',
    ".finally(() => console.info('step#'))",
    ".then(() => tx.send({ topic: 't#', messages }))",
  ),
  branch.map((body) => `.catch((e) => { ${body} throw e; })`),
);

const SEND = "tx.send({ topic: 't', messages })";
const handler = (body: string): string =>
  `try { await ${SEND}; } catch (e) { ${ABORT} ${body} console.info(hint, count); throw e; }`;

const SHAPES: [string, fc.Arbitrary<string>, (pieces: string[]) => string][] = [
  ['independent branches', branch, (pieces) => handler(pieces.join('\n'))],
  ['else-if branches', branch, (pieces) => handler(pieces.join('\nelse '))],
  [
    'nested branches',
    branch,
    (pieces) => handler(pieces.reduceRight((inner, piece) => piece.replace('{', () => `{ ${inner}`), '')),
  ],
  [
    'links of a promise chain',
    link,
    (pieces) =>
      `await ${SEND}${pieces.join('\n')}.catch(async (e) => { ${ABORT} console.info(hint, count); throw e; });`,
  ],
];

/**
 * Analyses a transaction. Its work is the fuel that it uses, and the states and faults that reach its
 * branches and awaits.
 */
function workOn(body: string): { steps: number; faults: number } {
  const text = `import * as policy from 'policy';
${KAFKAJS}
const producer = make();
export async function run(messages, options) {
  let hint, count = 0;
  const tx = await producer.transaction();
  ${body}
  await tx.commit();
}`;
  const module = lowerModule({ file: 'text.ts', text, ast: sourceOf(text).ast });
  const work = { steps: 0, faults: 0 };
  const environment = { settings: NO_SETTINGS, cwd: '.', root: undefined, parser: undefined };
  const { ledger } = runChecks(module, environment, ({ interpreter }) => {
    let fuel = 0;
    const count = ({ errors }: State): void => {
      // Each entry point starts with new fuel.
      work.steps += Math.max(0, fuel - interpreter.stepsLeft);
      fuel = interpreter.stepsLeft;
      work.faults += errors.reduce((sum, { origins }) => sum + origins.length, 1);
    };
    return {
      branched: count,
      awaited: count,
      exit: ({ state }) => {
        count(state);
      },
    };
  });
  expect([...new Set(ledger.limits.map(({ kind }) => kind))]).toEqual([]);
  return work;
}

const LENGTH = 16;

/** Twice the code takes twice the work if growth is linear, and four times if it is quadratic. */
const MAX_GROWTH = 3;

function expectGrowth(
  pattern: readonly string[],
  bodyOf: (pieces: string[]) => string,
  maximum = MAX_GROWTH,
): void {
  const workFor = (count: number): ReturnType<typeof workOn> =>
    workOn(
      bodyOf(
        Array.from(
          { length: count },
          (_, n) => pattern[n % pattern.length]?.replaceAll('#', String(n)) ?? '',
        ),
      ),
    );
  const [short, long] = [workFor(LENGTH), workFor(2 * LENGTH)];

  expect(long.steps / short.steps).toBeLessThan(maximum);
  expect(long.faults / short.faults).toBeLessThan(maximum);
}

/**
 * Independent branches that pass the error to unknown code take quadratic work, and have a test of their own.
 */
const isQuadratic = (pattern: readonly string[]): boolean =>
  pattern.some((piece) => piece.includes('notify'));

it.each(SHAPES)('the work grows about linearly with the %s', async (name, piece, bodyOf) => {
  await fc.assert(
    fc.property(fc.array(piece, { minLength: 1, maxLength: 4 }), (pattern) => {
      fc.pre(name !== 'independent branches' || !isQuadratic(pattern));
      expectGrowth(pattern, bodyOf);
    }),
    { seed: 1050, numRuns: 10, endOnFailure: true },
  );
});

it('the work grows at most quadratically with independent branches that call unknown code', () => {
  expectGrowth(['if (options.flag#) policy.notify#(e);'], (pieces) => handler(pieces.join('\n')), 4.5);
});

it('the work grows about linearly with the returns that pass one finally', () => {
  expectGrowth(
    ["if (options.flag# || e.message.startsWith('text#')) return false;"],
    (pieces) => `try { ${handler(pieces.join('\n'))} } finally { console.info(hint); }`,
  );
});

it('the failures of one round of nested loops do not multiply those of the next', () => {
  const { steps } = workOn(`const other = make();
    await other.connect();
    async function copy(file) {
      const own = await other.transaction();
      try {
        await own.send({ topic: 't', messages: await options.read(file) });
        await own.commit();
        return true;
      } catch (e) {
        await own.abort();
        for (const owner of await options.owners(file)) if (owner.isAwake) await options.tell(owner, e);
        return false;
      }
    }
    for (const folder of options.folders)
      for (const { value } of await Promise.allSettled(folder.map(copy))) if (value) count++;`);

  expect(steps).toBeLessThan(100_000);
});
