import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { messageCoverage } from './tests/harness/message-coverage/reporter.ts';
import { IS_EXHAUSTIVE } from './tests/harness/thoroughness.ts';

/** The folders of `tests` in each suite. All other folders are in `core`, which `npm test` runs. */
const SUITES = {
  analysis: ['unit/analysis', 'corpus/integration', 'corpus/compare'],
  // The manual, and the code that users copy from it.
  manual: ['docs/manual', 'docs/guide', 'docs/examples', 'docs/runner'],
  generated: ['generated'],
  // These run other linters, or need a registry, pre-commit or Chromium.
  hosts: ['system/hosts', 'system/packed'],
};

/** Files that try many combinations. They run with `analysis`, so that `npm test` stays short. */
const SLOW_FILES = [
  'taxonomy/{states,mistakes}',
  'fixes/{autofixes,deletion-gate,repairs/repair,restart/index,verification/verify}',
  'fixes/rules/**/*-safety',
  'cli/{recipes,recipes-in-a-project,check/eslint-set-up}',
].map((names) => `tests/unit/${names}.test.ts`);

const testsIn = (folders: readonly string[]): string[] => folders.map((name) => `tests/${name}/**/*.test.ts`);

export const shared = {
  // What the files share is read once and not for each: they leave nothing behind for one another.
  isolate: false,
  env: { KAFKA_TRANSACTIONS_INVARIANTS: 'true' },
  // The time limit grows with the samples.
  testTimeout: 180_000 * (IS_EXHAUSTIVE ? 10 : 1),
  hookTimeout: 180_000,
  // Node imports the modules itself: Vite's runner makes a getter's call of each use of an imported name.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    // Runs and analyses leave much short-lived garbage: with Node's own young generation they take a quarter
    // longer.
    '--max-semi-space-size=64',
    // No core is free for the collector's helper threads.
    '--single-threaded-gc',
    // The optimising compiler has no core of its own, and little code is hot for long: with all that it does
    // they take a quarter longer.
    '--no-turbofan',
  ],
};

const setupFiles = ['tests/harness/message-coverage/record.ts'];

export default defineConfig({
  test: {
    // Vitest's default leaves one core idle, which is half of a small machine.
    maxWorkers: availableParallelism(),
    projects: [
      {
        // A plugin adds the reporter, so that `--reporter` does not remove it.
        plugins: [
          {
            name: 'message-coverage',
            configureVitest({ vitest }) {
              vitest.config.reporters.push(messageCoverage(vitest));
            },
          },
        ],
        test: {
          ...shared,
          name: 'core',
          setupFiles,
          include: ['tests/**/*.test.ts'],
          exclude: [
            '**/node_modules/**',
            ...SLOW_FILES,
            ...testsIn(['corpus/programs', 'corpus/fixtures', ...Object.values(SUITES).flat()]),
          ],
        },
      },
      {
        test: {
          ...shared,
          name: 'analysis',
          setupFiles,
          include: [...testsIn(SUITES.analysis), ...SLOW_FILES],
        },
      },
      { test: { ...shared, name: 'manual', setupFiles, include: testsIn(SUITES.manual) } },
      { test: { ...shared, name: 'generated', include: testsIn(SUITES.generated) } },
      {
        test: {
          ...shared,
          name: 'hosts',
          include: testsIn(SUITES.hosts),
          testTimeout: 600_000,
          hookTimeout: 600_000,
        },
      },
    ],
  },
});
