// Runs whole kafkajs services before and after each fix. The scenarios have bad input, lost responses, an
// outage, a rebalance, fencing, overlapping calls and a shutdown. It compares the committed records, each
// caller's result, exits and open connections.
// SEED and RUNS choose other services.

import { inspect } from 'node:util';
import { createPatch } from 'diff';
import { expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../../../harness/thoroughness.ts';
import { changesIn, type Change } from './changes.ts';
import { generatedServices, withDeadBranch } from './grammar.ts';
import { play } from './play.ts';
import { breachesOf, type Breach } from './promises.ts';

const { SEED = 2, RUNS = IS_EXHAUSTIVE ? 1500 : 100 } = process.env;
const GENERATED = await generatedServices(Number(RUNS), Number(SEED));
const SERVICES = [
  ...GENERATED,
  ...GENERATED.flatMap(withDeadBranch).slice(0, Math.ceil(GENERATED.length / 20)),
];

function describeBreach(
  { description, file, original, changed }: Change,
  { scenario, before, after }: Breach,
): string {
  return [
    ...Object.entries(original.files).map(([name, text]) => `// ${name}\n${text}`),
    description,
    createPatch(file, `${original.files[file] ?? ''}\n`, `${changed.files[file] ?? ''}\n`),
    inspect({ scenario, before, after }, { depth: null, breakLength: 140 }),
  ].join('\n\n');
}

it('each generated service commits its inputs when nothing fails', async () => {
  for (const service of SERVICES) {
    const { records, stops } = await play(service, { name: 'one input', steps: [{}], producerFails: false });

    expect([records[0], stops], service.files['main.js']).toEqual([expect.stringContaining('<0>'), 0]);
  }
});

it('each change to a generated service keeps the promise of its tier', { timeout: 1_800_000 }, async () => {
  const first = await changesIn(SERVICES);
  // An autofix can uncover another report.
  const second = await changesIn(
    first.filter(({ tier }) => tier === 'autofix').map(({ changed }) => changed),
  );
  // The shortest example of each kind of breach is shown.
  const examples = new Map<string, string>();
  for (const change of [...first, ...second]) {
    for (const breach of await breachesOf(change.original, change.changed, change.tier)) {
      const kind = `${change.rule}, ${change.tier}: ${breach.harm}`;
      const example = describeBreach(change, breach);
      if (example.length < (examples.get(kind)?.length ?? Infinity)) examples.set(kind, example);
    }
  }

  for (const [kind, example] of examples) expect.soft(kind, `${kind}\n\n${example}\n`).toBeUndefined();
  expect(new Set(first.map(({ tier }) => tier))).toEqual(new Set(['autofix', 'complete', 'partial']));
  expect(first.length).toBeGreaterThan(SERVICES.length / 5);
});
