/*
 * Selects the entry points that a change concerns: those that execute the changed code, those that they
 * register, and those that register them or share an error test with them. The others would give the same
 * results again.
 */
import type { TSESTree } from '@typescript-eslint/utils';
import type { Analysis, EntryPoint } from '../../analysis/result.js';
import { oncePer } from '../../support/memoize.js';
import type { FindingKind } from '../../analysis/checks/finding-kind.js';
import { reachableFrom } from '../../support/work-list.js';
import type { Proposal, Source } from '../candidate.js';
import { hasFixProperty } from '../fix-properties.js';
import { appendTo } from '../../support/multimap.js';

/** The part of a file that is analysed again. */
export interface VerificationScope {
  readonly entryPoints: readonly EntryPoint[];
  /** The offsets of the functions that are not run as entry points. */
  readonly skipped: ReadonlySet<number>;
}

/** Whether some findings may be new only because the entry point that silences them was skipped. */
export const maySilence = ({ skipped }: VerificationScope, newKinds: ReadonlySet<FindingKind>): boolean =>
  skipped.size > 0 && [...newKinds].some((kind) => hasFixProperty(kind, 'can-be-silenced'));

export const wholeFile = ({ entryPoints }: Analysis): VerificationScope => ({
  entryPoints,
  skipped: new Set(),
});

/** The entry points of an analysis, by the functions that they execute and register. */
const indexOf = oncePer(({ entryPoints, errorTests }: Analysis) => {
  const entriesBy = (nodesOf: (entry: EntryPoint) => Iterable<TSESTree.Node | undefined>) => {
    const byNode = new Map<TSESTree.Node | undefined, EntryPoint[]>();
    for (const entry of entryPoints) for (const node of nodesOf(entry)) appendTo(byNode, node, entry);
    return byNode;
  };
  const running = entriesBy(({ calls }) => calls);
  const innermost = (node: TSESTree.Node | undefined): TSESTree.Node | undefined =>
    !node || running.has(node) ? node : innermost(node.parent ?? undefined);
  return {
    running,
    registering: entriesBy(({ registers }) => registers),
    startingAt: entriesBy(({ node }) => [node]),
    /** The executed function around a node. */
    innermost,
    testing: new Set([...errorTests.keys()].map(innermost)),
  };
});

/** The entry points that a change concerns. Undefined if it concerns the whole file. */
export function concernedBy(
  { resolves, change }: Proposal,
  analysis: Analysis,
  source: Source,
): ReadonlySet<EntryPoint> | undefined {
  if (!analysis.complete || resolves.some(({ kind }) => hasFixProperty(kind, 'whole-file'))) return undefined;
  const { running, registering, startingAt, innermost, testing } = indexOf(analysis);
  const changed = [...resolves.map(({ node }) => node), ...change].map(({ range: [start, end] }) => {
    let fn = innermost(source.getNodeByRangeIndex(start) ?? undefined);
    while (fn && !(fn.range[0] < start && end < fn.range[1])) fn = innermost(fn.parent ?? undefined);
    return fn;
  });
  const first = [...new Set(changed)].flatMap((fn) => running.get(fn) ?? []);
  // What the top level does can matter to every entry point.
  if (changed.includes(undefined) || first.some(({ node }) => !node)) return undefined;
  const concerned = reachableFrom(first, ({ registers }) =>
    [...registers].flatMap((fn) => startingAt.get(fn) ?? []),
  );
  // An error test in a shared function may be alive only because of the changed code.
  const shared = new Set([...concerned].flatMap(({ calls }) => [...calls].filter((fn) => testing.has(fn))));
  return reachableFrom([...concerned, ...[...shared].flatMap((fn) => running.get(fn) ?? [])], ({ node }) => [
    ...(startingAt.get(undefined) ?? []),
    ...(registering.get(node) ?? []),
  ]);
}

export function scopeOf(proposal: Proposal, analysis: Analysis, source: Source): VerificationScope {
  const selected = concernedBy(proposal, analysis, source);
  if (!selected) return wholeFile(analysis);
  const needed = new Set<TSESTree.Node | undefined>([...selected].flatMap(({ calls }) => [...calls]));
  const idle = [...indexOf(analysis).running.keys()].flatMap((fn) =>
    fn && !needed.has(fn) ? fn.range[0] : [],
  );
  const others = analysis.entryPoints.flatMap((entry) =>
    selected.has(entry) ? [] : (entry.node?.range[0] ?? []),
  );
  // Without its callers, a function that only the others execute would become an entry point.
  return { entryPoints: [...selected], skipped: new Set([...others, ...idle]) };
}
