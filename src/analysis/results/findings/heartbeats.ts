/*
 * Tells whether a consumer's handler may call the `heartbeat()` that it is given. The handler can pass that
 * function on, so any use of the name in the files of the run counts. The answer changes only the advice.
 */
import { oncePer } from '../../../support/memoize.ts';
import { HEARTBEAT_NAMES } from '../../kafka/consumers/heartbeats.ts';
import type { Run } from '../runs/run-checks.ts';

export const mayCallHeartbeat = oncePer(({ project }: Run): boolean =>
  [project.linted, ...project.files.map((file) => project.moduleOf(file))].some((module) =>
    HEARTBEAT_NAMES.some((name) => module?.main.names.has(name)),
  ),
);
