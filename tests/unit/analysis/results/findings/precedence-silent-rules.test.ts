/* A rule that reports nothing in a file does not change what the other rules report there. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Linter } from 'eslint';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { messagesOf } from '../../../../harness/lint.ts';
import { sampleOf } from '../../../../harness/thoroughness.ts';

const SEED = Number(process.env['SEED'] ?? 1);

function programsIn(folder: string, oneIn: number): string[] {
  const names = readdirSync(path.join(import.meta.dirname, '../../../../corpus', folder)).filter((name) =>
    /\.[cm]?[jt]s$/.test(name),
  );
  return sampleOf(names.sort(), oneIn, SEED).map((name) => `${folder}/${name}`);
}

const PROGRAMS = [
  ...programsIn('fixtures/scratch', 12),
  // These two rules compete with others for a report.
  ...programsIn('programs/incorrect/no-defunct-producer-reuse', 2),
  ...programsIn('programs/incorrect/no-replay-after-commit', 2),
];

describe.each(['recommended', 'strict'] as const)('turning off the silent rules of %s', (name) => {
  const preset = plugin.configs[name];

  it.each(PROGRAMS.map((program, index) => [program, SEED + index] as const))(
    'changes no report in %s',
    async (program, seed) => {
      const code = readFileSync(path.join(import.meta.dirname, '../../../../corpus', program), 'utf8');
      const reportsWithout = (off: readonly string[]): Linter.LintMessage[] =>
        messagesOf(code, path.basename(program), {
          ...preset,
          rules: { ...preset.rules, ...Object.fromEntries(off.map((rule) => [rule, 'off'])) },
        });
      const reports = reportsWithout([]);
      const silent = Object.keys(preset.rules ?? {}).filter((rule) =>
        reports.every(({ ruleId }) => ruleId !== rule),
      );
      const subsets = await fc.sample(fc.subarray(silent), { seed, numRuns: 1 });

      for (const off of [silent, ...subsets]) {
        expect(reportsWithout(off), `without ${off.join(', ')}`).toEqual(reports);
      }
    },
  );
});
