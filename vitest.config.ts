import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { messageCoverage } from './tests/message-coverage/reporter.js';
import { IS_EXHAUSTIVE } from './tests/harness/thoroughness.js';

/** Whether V8 has its quick optimising compiler beside the thorough one. */
const hasMaglev = Number.parseInt(process.versions.node, 10) >= 24;

/** Tests that need more than Node.js (a registry, git, pre-commit, Chromium), or that run other linters. */
const HOST_TESTS = ['tests/packed/*.test.ts', 'tests/plugin/linters.test.ts', 'tests/cli/map/page.test.ts'];

/** The slow tests, which lint, generate, transform, run or type-check many programs. */
const PROPERTY_TESTS = [
  'tests/oracle/{fakes,generated,offers,real}/**/*.test.ts',
  'tests/compare/*.test.ts',
  'tests/guide/guide.test.ts',
  'tests/runner/{behaviour,command,generated,lint,packages,rivals}.test.ts',
  'tests/refactorings/*.test.ts',
  'tests/integration/{monorepo,programs,robustness}.test.ts',
  'tests/{cli,examples}/**/*.test.ts',
  'tests/manual/pages.test.ts',
  'tests/taxonomy/mistakes.test.ts',
  'tests/analysis/**/{check-headers,cost,growth,skipped-recovery}.test.ts',
  'tests/analysis/models/containers.test.ts',
  'tests/analysis/selection/{everything,wiring}.test.ts',
  'tests/analysis/project/{freshness,hosts}.test.ts',
  'tests/analysis/project/installed/{builds,packages}.test.ts',
  'tests/analysis/engine/certain-values.test.ts',
  'tests/fixes/{conditions,deletion-gate,fixpoint,repairs,safety,verification}.test.ts',
  'tests/analysis/project/type-checker.test.ts',
  'tests/oracle/invariants.test.ts',
];

export const shared = {
  // What the files share is read once and not for each: they leave nothing behind for one another.
  isolate: false,
  env: { KAFKA_TRANSACTIONS_INVARIANTS: 'true' },
  testTimeout: 180_000,
  hookTimeout: 180_000,
  // Node imports the modules itself: Vite's runner makes a getter's call of each use of an imported name.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    '--import=@oxc-node/core/register',
    // Runs and analyses leave much short-lived garbage: with Node's own young generation they take a quarter
    // longer.
    '--max-semi-space-size=64',
    // No core is free for the collector's helper threads.
    '--single-threaded-gc',
    // The optimising compiler has no core of its own, and little code is hot for long: with all that it does
    // they take a quarter longer.
    hasMaglev ? '--no-turbofan' : '--no-turbo-inlining',
  ],
};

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
          name: 'unit',
          setupFiles: ['tests/message-coverage/record.ts'],
          include: ['tests/**/*.test.ts'],
          exclude: [
            '**/node_modules/**',
            'tests/programs/**',
            'tests/fixtures/**',
            ...PROPERTY_TESTS,
            ...HOST_TESTS,
          ],
        },
      },
      {
        test: {
          ...shared,
          name: 'properties',
          include: PROPERTY_TESTS,
          exclude: ['**/node_modules/**', ...HOST_TESTS],
          // The time limit grows with the samples.
          testTimeout: shared.testTimeout * (IS_EXHAUSTIVE ? 10 : 1),
        },
      },
      { test: { ...shared, name: 'hosts', include: HOST_TESTS, testTimeout: 600_000, hookTimeout: 600_000 } },
    ],
  },
});
