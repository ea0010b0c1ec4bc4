/*
 * Selects the entry points that must be analysed again to verify a fix. The others would give the same
 * results as before.
 *
 *   export async function placeOrder(order) { await publish(order); }
 *   export async function refund(order) { await publishRefund(order); }
 *
 * A fix inside `publish` concerns only `placeOrder`, which executes it. `refund` is skipped, unless both call
 * a function that tests an error, such as `isFatal(error)`: whether that test can be true depends on all of
 * its callers. An entry point that registers another, as a call of `app.post()` registers a route, is
 * selected together with it.
 */
import type { TSESTree } from '@typescript-eslint/utils';
import type { Analysis, EntryPoint } from '../../analysis/result.ts';
import { oncePer } from '../../support/memoize.ts';
import type { FindingKind } from '../../analysis/checks/finding-kind.ts';
import { reachableFrom } from '../../support/work-list.ts';
import type { Proposal, Source } from '../candidate.ts';
import { hasFixProperty } from '../fix-properties.ts';

/** The part of a file that is analysed again. */
export interface VerificationScope {
  readonly entryPoints: readonly EntryPoint[];
  /** The positions in the text of the functions that are not run as entry points. */
  readonly skipped: ReadonlySet<number>;
}

/** Whether some findings may be new only because a skipped entry point has the code that excuses them. */
export const mayBeExcusedElsewhere = (
  { skipped }: VerificationScope,
  newKinds: ReadonlySet<FindingKind>,
): boolean => skipped.size > 0 && [...newKinds].some((kind) => hasFixProperty(kind, 'can-be-silenced'));

export const wholeFile = ({ entryPoints }: Analysis): VerificationScope => ({
  entryPoints,
  skipped: new Set(),
});

/** The key for the top level of the file, which has no function node. */
const TOP_LEVEL = undefined;
type Place = TSESTree.Node | typeof TOP_LEVEL;

/** The entry points of an analysis, by the functions that they execute, register and start at. */
const entryPointIndexOf = oncePer(({ entryPoints, errorTests }: Analysis) => {
  const entriesBy = (placesOf: (entry: EntryPoint) => Iterable<Place>) => {
    const byPlace = new Map<Place, EntryPoint[]>();
    for (const entry of entryPoints) {
      for (const place of placesOf(entry)) byPlace.getOrInsert(place, []).push(entry);
    }
    return byPlace;
  };
  const running = entriesBy(({ calls }) => calls);
  const functionAround = (node: TSESTree.Node | null | undefined): Place => {
    if (!node) return TOP_LEVEL;
    return running.has(node) ? node : functionAround(node.parent);
  };
  return {
    running,
    registering: entriesBy(({ registers }) => registers),
    startingAt: entriesBy(({ node }) => [node]),
    /** The innermost executed function around a node. */
    functionAround,
    functionsWithErrorTests: new Set([...errorTests.keys()].map(functionAround)),
  };
});

/** The entry points that a change concerns. Undefined if it concerns the whole file. */
export function entryPointsConcernedBy(
  { resolves, change }: Proposal,
  analysis: Analysis,
  source: Source,
): ReadonlySet<EntryPoint> | undefined {
  if (!analysis.complete || resolves.some(({ kind }) => hasFixProperty(kind, 'whole-file'))) return undefined;
  const { running, registering, startingAt, functionAround, functionsWithErrorTests } =
    entryPointIndexOf(analysis);
  const entriesRunning = (places: readonly Place[]): EntryPoint[] =>
    [...new Set(places)].flatMap((place) => running.get(place) ?? []);

  // For each finding and each edit, the innermost executed function that holds all of it.
  const changedPlaces = [...resolves.map(({ node }) => node), ...change].map(({ range: [start, end] }) => {
    let fn = functionAround(source.getNodeByRangeIndex(start));
    while (fn && !(fn.range[0] < start && end < fn.range[1])) fn = functionAround(fn.parent);
    return fn;
  });
  const runningChange = entriesRunning(changedPlaces);
  // What the top level does can matter to every entry point.
  if (changedPlaces.includes(TOP_LEVEL) || runningChange.some(({ node }) => node === TOP_LEVEL)) {
    return undefined;
  }

  const affected = reachableFrom(runningChange, ({ registers }) =>
    [...registers].flatMap((fn) => startingAt.get(fn) ?? []),
  );
  // An error test in a shared function may be alive only because of the changed code.
  const sharingErrorTest = entriesRunning(
    [...affected].flatMap(({ calls }) => [...calls].filter((fn) => functionsWithErrorTests.has(fn))),
  );
  // An entry point can run only after the top level, and after the code that registers it.
  return reachableFrom([...affected, ...sharingErrorTest], ({ node }) => [
    ...(startingAt.get(TOP_LEVEL) ?? []),
    ...(registering.get(node) ?? []),
  ]);
}

export function verificationScopeOf(
  proposal: Proposal,
  analysis: Analysis,
  source: Source,
): VerificationScope {
  const selected = entryPointsConcernedBy(proposal, analysis, source);
  if (!selected) return wholeFile(analysis);
  const needed = new Set<Place>([...selected].flatMap(({ calls }) => [...calls]));
  const unneeded = [...entryPointIndexOf(analysis).running.keys()].filter((fn) => !needed.has(fn));
  const others = analysis.entryPoints.filter((entry) => !selected.has(entry)).map(({ node }) => node);
  // A function that only the other entry points execute is skipped too, or it would become an entry point.
  const skipped = [...others, ...unneeded].flatMap((fn) => fn?.range[0] ?? []);
  return { entryPoints: [...selected], skipped: new Set(skipped) };
}
