/* Describes the entry points of a run in terms of the linted file's nodes. */
import type { TSESTree } from '@typescript-eslint/utils';
import { rowsIn } from '../domain/variants.ts';
import type { IrFunction } from '../ir/instructions.ts';
import { nodeOf, type Nodes } from './findings/findings.ts';
import type { EntryPoint, ErrorOutcome } from '../result.ts';
import type { Run } from './runs/run-checks.ts';

/** For each entry point, the distinct ways in which the errors of its operations end. */
function outcomesOf(run: Run, nodes: Nodes): Map<IrFunction, ErrorOutcome[]> {
  const outcomes = new Map<IrFunction, ErrorOutcome[]>();
  const seen = new Set<string>();
  for (const { entry, origins, ...path } of run.outcomes) {
    const { fate, isFailure, isReused, isAborted, dropsRecords, hasPendingRecord } = path;
    const end = { fate, isFailure, isReused, isAborted, dropsRecords, hasPendingRecord };
    for (const { site, call, mask } of origins) {
      const key = `${site.id} ${Object.values(end).join()} ${mask}`;
      const node = seen.has(key) ? undefined : nodeOf(nodes, site);
      if (!node || !call) continue; // a duplicate, not reached through this file, or no operation's error
      seen.add(key);
      const { client, operation } = call.table;
      const outcome = {
        call: node,
        client,
        operation,
        ...end,
        rows: rowsIn(call.table, mask),
      };
      outcomes.getOrInsert(entry, []).push(outcome);
    }
  }
  return outcomes;
}

export function entryPointsOf(run: Run, nodes: Nodes): EntryPoint[] {
  const { coverage, ledger, project, consumers } = run;
  const outcomes = outcomesOf(run, nodes);
  const consuming = new Set(consumers.values());
  const nodesOf = (functions: Iterable<IrFunction>): Set<TSESTree.Node> =>
    new Set([...functions].flatMap(({ at }) => nodes.get(at) ?? []));
  return [...coverage.entries].map(([fn, { calls, registers, lateFailures, steps }]) => ({
    node: fn === project.linted.main ? undefined : nodes.get(fn.at),
    calls: nodesOf(calls),
    registers: nodesOf(registers),
    steps,
    gaps: ledger.gaps((entry) => entry === fn),
    outcomes: outcomes.get(fn) ?? [],
    isConsumer: consuming.has(fn),
    lateFailures: Array.from(lateFailures, ({ chain }) => chain.flatMap(({ at }) => nodes.get(at) ?? [])),
  }));
}
