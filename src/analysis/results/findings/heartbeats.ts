/*
 * Tells whether a consumer's handler may call the `heartbeat()` that it is given. The handler can pass that
 * function on, so any use of the name in the files of the run counts. The answer changes only the advice.
 */
import { oncePer } from '../../../support/memoize.js';
import type { Run } from '../runs/run-checks.js';

/** NestJS has it as `context.getHeartbeat()`. */
const NAMES = ['heartbeat', 'getHeartbeat'];

export const mayCallHeartbeat = oncePer(({ project }: Run): boolean =>
  [project.linted, ...project.files.map((file) => project.moduleOf(file))].some((module) =>
    NAMES.some((name) => module?.main.names.has(name)),
  ),
);
