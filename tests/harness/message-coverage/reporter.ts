/* Fails a run in which no passing test has produced one of the messages that meta.test.ts requires. */
import { glob } from 'tinyglobby';
import type { TaskMeta } from 'vitest';
import type { Reporter, Vitest } from 'vitest/node';

declare module 'vitest' {
  /** Each message is a rule's name and a message id, as in `no-parallel-sends parallel`. */
  interface TaskMeta {
    requiredMessages?: string[];
    producedMessages?: string[];
  }
}

/** The tests that assert messages. Only they count, and only a run that includes them all is judged. */
const MESSAGE_TESTS = [
  'tests/unit/plugin/meta.test.ts',
  'tests/unit/rules/',
  'tests/unit/fixes/',
  'tests/docs/runner/contract.test.ts',
  'tests/unit/analysis/checks/',
  'tests/unit/analysis/engine/collections/queues.test.ts',
  'tests/unit/analysis/engine/tables/tables.test.ts',
  'tests/unit/analysis/kafka/recognition/outside-sends.test.ts',
  'tests/unit/analysis/models/races.test.ts',
  'tests/unit/analysis/project/generated-code.test.ts',
  'tests/unit/analysis/results/notes/kept-producers.test.ts',
];

interface FinishedTest {
  readonly meta: TaskMeta;
  readonly state: string;
  /** It is an expected failure, whose state is `passed` if it fails. */
  readonly fails?: boolean | undefined;
}

export function untestedMessages(tests: readonly FinishedTest[]): string[] {
  const passing = tests.filter(({ state, fails }) => state === 'passed' && !fails);
  const produced = new Set(passing.flatMap(({ meta }) => meta.producedMessages ?? []));
  return tests.flatMap(({ meta }) => meta.requiredMessages ?? []).filter((one) => !produced.has(one));
}

export const messageCoverage = (vitest: Vitest): Reporter => ({
  async onTestRunEnd(modules, _errors, reason) {
    if (reason === 'interrupted' || vitest.getGlobalTestNamePattern()) return;
    const testFiles = await glob(
      MESSAGE_TESTS.map((entry) => (entry.endsWith('/') ? `${entry}**/*.test.ts` : entry)),
      { cwd: vitest.config.root, absolute: true },
    );
    const finished = modules.filter(({ moduleId }) => testFiles.includes(moduleId));
    if (finished.length < testFiles.length) return;
    const untested = untestedMessages(
      finished
        .flatMap(({ children }) => [...children.allTests()])
        .map((test) => ({ meta: test.meta(), state: test.result().state, fails: test.options.fails })),
    );
    if (untested.length === 0) return;
    vitest.logger.error(
      `No passing test in ${MESSAGE_TESTS.join(', ')} produces these messages:\n${untested.join('\n')}`,
    );
    process.exitCode = 1;
  },
});
