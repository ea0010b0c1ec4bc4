// What a commit hook and an edit of a caller cost in the patched projects of large-projects.json.

import { setTimeout } from 'node:timers/promises';
import { inPatchedCopy } from '../compare/large-projects.ts';
import LARGE_PROJECTS from '../compare/large-projects.json' with { type: 'json' };
import { root } from '../root.ts';
import { table } from '../table.ts';
import { measure, type Usage } from './measure.ts';
import { withRange } from './statistics.ts';

/** For each project, a widely imported file without Kafka, and a costly caller of the publisher. */
export const CASES = {
  hook: {
    'PostHog/plugin-server': 'src/utils/status.ts',
    'dittofeed/dittofeed': 'packages/backend-lib/src/crypto.ts',
    'ELEVATE-Project/mentoring': 'constants/endpoints.js',
  },
  caller: {
    'PostHog/plugin-server': 'src/worker/ingestion/process-event.ts',
    'topcoder-platform/review-api-v6': 'src/shared/modules/kafka/kafka-consumer.service.ts',
    'ELEVATE-Project/mentoring': 'services/sessions.js',
  },
};

/** The plugin takes a checksum of each file that is younger than this, unlike in a real checkout. */
const SETTLING_MS = 2000;

/** For each round, the cost with this build and then with the other. */
type Rounds = readonly (readonly Pick<Usage, 'time' | 'elapsed'>[])[];

interface Options {
  readonly rounds: number;
  readonly against: string | undefined;
  /** The folder with the projects' sources. Without it, they are cloned. */
  readonly sources: string | undefined;
}

/** The row for the sum of some cases. A ratio is taken within a round, because a machine's speed drifts. */
export function rowOf(name: string, cases: readonly Rounds[]): string[] {
  const [first = []] = cases;
  const seconds = (key: 'time' | 'elapsed', build: number): number[] =>
    first.map(
      (_, round) => cases.reduce((sum, rounds) => sum + (rounds[round]?.[build]?.[key] ?? NaN), 0) / 1000,
    );
  const columns = (['elapsed', 'time'] as const).flatMap((key) => {
    const own = seconds(key, 0);
    if (first[0]?.length === 1) return [own];
    const other = seconds(key, 1);
    return [own, other, own.map((value, round) => value / (other[round] ?? NaN))];
  });
  return [name, ...columns.map(withRange)];
}

export async function benchLarge(
  part: keyof typeof CASES,
  { rounds, against, sources }: Options,
): Promise<string> {
  const builds = against === undefined ? [root] : [root, against];
  const results = new Map<string, Rounds>();
  for (const [name, file] of Object.entries(CASES[part])) {
    const project = LARGE_PROJECTS.find((candidate) => candidate.name === name);
    if (!project) throw new Error(`${name} is not in large-projects.json.`);
    const [script, job] =
      part === 'hook'
        ? ['check-process.js', { args: ['--dependents', file] }]
        : ['caller-process.js', { file }];
    await inPatchedCopy(project, sources, async (cwd) => {
      await setTimeout(SETTLING_MS);
      const jobs = builds.map((build) => ({ ...job, cwd, build }));
      results.set(
        name,
        Array.from({ length: rounds }, () => measure(script, jobs, 1)),
      );
    });
  }
  const compared = against === undefined ? [] : ['Other build', 'Ratio'];
  return table(
    [part === 'hook' ? 'Hook' : 'Edit of a caller', 'Elapsed, s', ...compared, 'CPU, s', ...compared],
    [
      ...Array.from(results, ([name, result]) => rowOf(name, [result])),
      ...(part === 'hook' ? [rowOf('Together', [...results.values()])] : []),
    ],
  );
}
