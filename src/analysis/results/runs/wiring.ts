/* Runs the files that may wire another, each once for each version of the project. */
import { onceByKey } from '../../../support/memoize.js';
import { loadModule } from '../../project/parse.js';
import { perScope, type ProjectScope, type Subject } from '../../selection/scope.js';
import { selectWiring } from '../../selection/wiring.js';
import { withinStack } from '../../../support/syntax/within-stack.js';
import { runChecks } from './run-checks.js';

const handoversIn = perScope((scope) =>
  onceByKey((file: string) => {
    const module = loadModule(file, scope.parser);
    return (
      module &&
      withinStack(() => runChecks(module, { ...scope, wiringFiles: [file], isSearch: true }).handovers)
    );
  }),
);

export const wiringOf = (subject: Subject, scope: ProjectScope): string[] =>
  selectWiring(subject, scope, handoversIn(scope));
