/*
 * Follows the errors that leave a module into the files that call it, to see whether those replace the
 * producer or exit.
 */
import { MAX_VERIFIED_IMPORTERS } from '../../coverage-limits.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { importersOf } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import type { AnalysisScope } from '../../selection/scope.ts';
import { withinStack } from '../../../support/syntax/within-stack.ts';
import { entryPointsOf } from '../entry-points.ts';
import type { Nodes } from '../findings/findings.ts';
import type { Caller } from '../../result.ts';
import { runChecks } from './run-checks.ts';

/** Analyses the importers of a module. Empty if there are too many, or if one cannot be analysed. */
export function callersOf(
  changed: IrModule,
  nodes: Nodes,
  { settings, cwd, root, parser }: AnalysisScope,
): Caller[] {
  if (root === undefined) return [];
  const files = new Set(importersOf(changed.file, root));
  // The loop also visits the files that it adds, and so finds the indirect importers.
  for (const file of files) for (const other of importersOf(file, root)) files.add(other);
  // In an import cycle, the module is among its own importers.
  if (files.size > MAX_VERIFIED_IMPORTERS || files.has(changed.file)) return [];
  const runs = [...files].map((file) => {
    const module = loadModule(file, parser);
    return module && withinStack(() => runChecks(module, { settings, cwd, root, parser, changed }));
  });
  if (!runs.every((run) => run !== undefined)) return [];

  return runs.map((run) => {
    const { main } = run.project.linted;
    const calledByOthers = runs
      .filter((other) => other !== run)
      .flatMap(({ coverage }) =>
        [...coverage.entries].flatMap(([fn, { calls }]) => [...calls].filter((callee) => callee !== fn)),
      );
    // A function that another importer calls is judged there. `entryPointsOf` keeps the order of `functions`.
    const functions = [...run.coverage.entries.keys()];
    const entryPoints = entryPointsOf(run, nodes).filter(
      (_, index) => !calledByOthers.some((fn) => fn === functions[index] && fn !== main),
    );
    const kinds = new Set(run.reports.map(({ kind }) => kind));
    return { entryPoints, kinds, isComplete: run.ledger.gaps().size === 0 };
  });
}
