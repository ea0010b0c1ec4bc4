import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { root } from '../../../scripts/root.ts';

it.for([
  ['--help', 0, 'stdout', /^Usage: npm run bench/],
  ['--rounds=0', 2, 'stderr', /^bench: --rounds must be a positive integer: 0\n\nUsage: npm run bench/m],
  ['--checkouts=missing', 2, 'stderr', /^bench: --checkouts: "missing" is not a folder/m],
] as const)('bench %s prints the usage and exits with %i', ([argument, status, stream, text]) => {
  const args = ['scripts/bench/run.ts', argument];
  const result = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });

  expect(result[stream]).toMatch(text);
  expect(result.status).toBe(status);
});

it.for([
  ['docs', 'manual', /^docs: there is no part "manual"\.\nUsage: npm run docs/m],
  ['release', 'tag', /^Usage: npm run release -- version\|pin\|publish/m],
] as const)('%s refuses the argument %s', ([script, argument, text]) => {
  const args = [`scripts/${script}/run.ts`, argument];
  const result = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });

  expect(result.stderr).toMatch(text);
  expect(result.status).toBe(2);
});
