// Generates the mistakes that have an autofix, for each client. It also checks that fixed TypeScript compiles
// under `strict` and `noUnusedLocals`, and that an effect planted in a retry, such as a metric, either
// survives the autofix or prevents it.

import { createPatch } from 'diff';
import { expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../../../harness/thoroughness.ts';
import { compiledProgram, type Program } from '../../../../harness/oracle/program.ts';
import { changesIn } from '../services/changes.ts';
import type { Tier } from '../services/promises.ts';
import { CLIENTS, type ClientName } from './clients.ts';
import { retryPrograms, withExport, withoutExport, type RetryProgram, type Style } from './grammar.ts';
import { play, timeoutsOf } from './play.ts';
import { typeErrorsOf } from './type-errors.ts';

const SCALE = IS_EXHAUSTIVE ? 10 : 1;
const NAMES = Object.keys(CLIENTS) as ClientName[];

interface Source {
  readonly program: RetryProgram;
  readonly style: Style;
}

interface Change extends Source {
  readonly tier: Tier;
  readonly before: string;
  readonly after: string;
}

const fileOf = ({ isTyped }: Style): string => (isTyped ? 'main.ts' : 'main.js');

async function changesOf(sources: readonly Source[]): Promise<Change[]> {
  const services = new Map(
    sources.map((source) => {
      const files = { [fileOf(source.style)]: withoutExport(source.program.text(source.style)) };
      return [{ entry: 'function', files } as const, source];
    }),
  );
  const changes = await changesIn([...services.keys()]);
  return [...services].flatMap(([service, source]) =>
    changes
      .filter(({ original }) => original === service)
      .map(({ tier, file, changed }) => ({
        ...source,
        tier,
        before: withExport(service.files[file] ?? '', source.style),
        after: withExport(changed.files[file] ?? '', source.style),
      })),
  );
}

const shown = ({ tier, before, after }: Change): string =>
  createPatch(tier, `${before}\n`, `${after}\n`, '', '', { context: 100 });

const PROGRAMS = await Promise.all(
  NAMES.map((name) => retryPrograms(name, (name === 'kip1050' ? 40 : 14) * SCALE)),
);
const SOURCES = PROGRAMS.flatMap((programs) =>
  programs.map((program, index) => ({
    program,
    style: { isTyped: index % 2 === 0, hasSemicolons: index % 4 < 2 },
  })),
);

let found: Promise<Change[]> | undefined;
const allChanges = (): Promise<Change[]> => (found ??= changesOf(SOURCES));

const programsOf = ({ style, before, after }: Change): [Program, Program] => [
  compiledProgram(fileOf(style), before),
  compiledProgram(fileOf(style), after),
];

it('the programs have each autofix with each client that allows it, and suggestions', async () => {
  const changes = await allChanges();
  const fixed = changes.filter(({ tier }) => tier === 'autofix');

  expect(fixed.map(({ program }) => `${program.client}: ${program.mistake}`)).toEqual(
    expect.arrayContaining(
      NAMES.flatMap((name) => CLIENTS[name].fixable.map((mistake) => `${name}: ${mistake}`)),
    ),
  );
  expect(new Set(changes.map(({ tier }) => tier))).toEqual(new Set(['autofix', 'complete', 'partial']));
});

it('no change alters the calls, their arguments or the result of a run without a fault', async () => {
  for (const change of await allChanges()) {
    const [before, after] = programsOf(change);
    for (const isCancelled of [false, true]) {
      const steps = await play(before, isCancelled);

      expect(steps.at(-1), change.before).toMatch(/^run returned/);
      expect.soft(await play(after, isCancelled), shown(change)).toEqual(steps);
    }
  }
});

it("no change alters the client's calls when two calls overlap", async () => {
  const clientCallsOf = async (program: Program): Promise<string[]> =>
    (await play(program, false, [], ['order 1', 'order 2'])).filter((step) => /^\w+\(/.test(step));
  const changes = await allChanges();
  for (const change of changes) {
    const [before, after] = programsOf(change);

    expect.soft(await clientCallsOf(after), shown(change)).toEqual(await clientCallsOf(before));
  }
  expect(changes.filter(({ before }) => /try {\n.*beginTransaction/.test(before))).not.toEqual([]);
});

it('only a partial suggestion skips the clean-up after a transaction that timed out', async () => {
  const releases = (steps: readonly string[]): boolean =>
    steps.some((step) => step.startsWith('app.release'));
  const changes = (await allChanges()).filter(
    ({ tier, before }) => tier !== 'partial' && before.includes('app.release'),
  );
  for (const change of changes) {
    const [before, after] = programsOf(change);
    for (const operation of ['send', 'commit'] as const) {
      for (const fault of timeoutsOf(change.program.client, operation)) {
        if (releases(await play(before, false, [fault]))) {
          expect.soft(releases(await play(after, false, [fault])), shown(change)).toBe(true);
        }
      }
    }
  }
  expect(changes.length).toBeGreaterThan(10);
});

it('changed TypeScript compiles under strict and noUnusedLocals', async () => {
  const changes = (await allChanges()).filter(({ style }) => style.isTyped);
  const errors = typeErrorsOf(changes.flatMap(({ before, after }) => [before, after]));

  for (const change of changes) {
    expect(errors.get(change.before), change.before).toEqual([]);
    expect.soft(errors.get(change.after), shown(change)).toEqual([]);
  }
  expect(changes.length).toBeGreaterThan(20);
});

it('the compiler sees an unused declaration and an await outside an async function', () => {
  const errors = typeErrorsOf(['const LIMIT = 3;\nexport {};', 'export const send = () => await 1;']);

  expect([...errors.values()]).toEqual([
    [expect.stringContaining('never read')],
    [expect.stringContaining('await')],
  ]);
});

/**
 * Each has the word `planted`, which nothing else in a program has. Some look like a log call, a sleep or a
 * counter.
 */
const EFFECTS = [
  `app.count('planted');`,
  `app.metrics.warn('planted');`,
  `app.reporter.error('planted');`,
  `void app.sleep('planted');`,
  `console.warn('Failed', app.count('planted'));`,
  `app.stats.planted += 1;`,
  `app.planted = true;`,
  `new app.Alert('planted');`,
  `delete app.cache.planted;`,
  'app.sql`planted`;',
  `setTimeout(() => app.count('planted'), 10);`,
];

it('an effect that is planted in a program with an autofix survives, or the autofix is withdrawn', async () => {
  const fixed = (await allChanges()).filter(({ tier }) => tier === 'autofix');
  const places = fixed.flatMap(({ program, style }) =>
    program.slots.map((slot) => ({ program, style, slot })),
  );
  // Each effect is planted in each kind of slot, in programs of all clients.
  const sources = [...new Set(places.map(({ slot }) => slot))].flatMap((slot) => {
    const alike = places.filter((place) => place.slot === slot);
    const statements = Array.from({ length: SCALE }, () => EFFECTS).flat();
    return statements.flatMap((statement, index) => {
      const place = alike[Math.floor((index * alike.length) / statements.length)];
      return place ? { program: place.program, style: { ...place.style, planted: { slot, statement } } } : [];
    });
  });
  const kept = (await changesOf(sources)).filter(({ tier }) => tier === 'autofix');

  for (const change of kept) expect.soft(change.after, shown(change)).toContain('planted');
  expect(kept.length).toBeGreaterThan(10);
  expect(sources.length - kept.length).toBeGreaterThan(10);
});
