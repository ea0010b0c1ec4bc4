/* Runs the files that may wire another, each once for each version of the project. */
import { onceByKey } from '../cache/memoize.js';
import type { IrModule } from '../ir/instructions.js';
import { lowerModule } from '../ir/lower.js';
import { loadModule } from '../modules/parse.js';
import { perScope, type ProjectScope } from '../selection/scope.js';
import { selectWiring, type Subject } from '../selection/wiring.js';
import { withinStack } from '../syntax/within-stack.js';
import type { TSESTree } from '../syntax/estree.js';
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

/** The files that hand a text something that reaches a transaction. A text without a tree is the one on disk. */
export function wiringOfText(
  { text, ast }: { readonly text: string; readonly ast?: TSESTree.Program },
  file: string,
  scope: ProjectScope,
): string[] {
  let module: IrModule | undefined;
  const lower = (): IrModule | undefined =>
    (module ??= ast ? withinStack(() => lowerModule({ file, text, ast })) : loadModule(file, scope.parser));
  return wiringOf({ file, text, lower }, scope);
}
