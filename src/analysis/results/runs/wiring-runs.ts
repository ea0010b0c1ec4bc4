/*
 * Runs the files that may give another a dependency or an error handler, each once for each version of the
 * project.
 */
import { onceByKey } from '../../../support/memoize.ts';
import { loadModule } from '../../project/parse.ts';
import { perScope, type ProjectScope, type Subject } from '../../selection/scope.ts';
import { selectWiring } from '../../selection/injection/wiring-files.ts';
import { withinStack } from '../../../support/syntax/within-stack.ts';
import { runChecks, type Environment, type Run } from './run-checks.ts';

let steps = 0;

/** The steps of all searches in this process. Files share a search, so it is part of no file's budget. */
export const stepsOfSearches = (): number => steps;

function searchIn(file: string, search: Environment['search'], scope: ProjectScope): Run | undefined {
  const module = loadModule(file, scope.parser);
  const run = module && withinStack(() => runChecks(module, { ...scope, wiringFiles: [file], search }));
  steps += run?.budget.spent ?? 0;
  return run;
}

/** What a file injects into others; undefined if it cannot be analysed. */
export const handoversIn = perScope((scope) =>
  onceByKey((file: string) => searchIn(file, 'dependencies', scope)?.handovers),
);

/** A test of whether a router's file may affect the routes of other files. */
export const routerTestIn = perScope((scope) =>
  onceByKey((file: string): boolean => searchIn(file, 'error-handlers', scope)?.affectsOtherRoutes ?? true),
);

export const wiringOf = (subject: Subject, scope: ProjectScope): string[] =>
  selectWiring(subject, scope, handoversIn(scope));
