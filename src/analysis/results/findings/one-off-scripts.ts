/*
 * Tells a script that runs once from a relay that polls. The answer changes only the advice of `check`.
 *
 *   for (const file of files) await publish(file); // runs once
 *   while (isRunning) await relay();               // polls
 */
import { enclosingLoop } from '../../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Run } from '../runs/run-checks.ts';

/** Whether a loop goes through a collection or counts. A `for await` may wait for the ticks of a timer. */
function isBounded(loop: TSESTree.Node): boolean {
  if (loop.type === T.ForOfStatement) return !loop.await;
  if (loop.type === T.ForStatement) return loop.test !== null && loop.update !== null;
  return loop.type === T.ForInStatement;
}

function mayPoll(node: TSESTree.Node | undefined): boolean {
  const loop = node && enclosingLoop(node);
  return loop !== undefined && (!isBounded(loop) || mayPoll(loop));
}

export function isInOneOffScript(call: Site, nodes: ReadonlyMap<Location, TSESTree.Node>, run: Run): boolean {
  const isRepeated = (site: Site): boolean =>
    run.repeated.has(entrySiteOf(site)) || site.chain.some(({ at }) => mayPoll(nodes.get(at)));
  // Every begin of the file counts, because a script may run its relay once before it starts a timer.
  const begins = [...run.operations.values()].filter(({ table }) => table.operation === 'begin');
  return run.jobs.has(entrySiteOf(call)) && !begins.some(({ site }) => isRepeated(site));
}
