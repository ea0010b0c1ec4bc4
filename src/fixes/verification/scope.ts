/*
 * Selects the entry points that a change concerns: those that execute the changed code, those that they register, and those that register
 * them or share an error test with them. The others would give the same results again.
 */
import type { TSESTree } from '@typescript-eslint/utils';
import type { Analysis, EntryPoint } from '../../analysis/result.js';
import type { FindingKind } from '../../checks/finding-kind.js';
import { reachableFrom } from '../../work-list.js';
import type { Proposal } from '../candidate.js';

/** The part of a file that is analysed again. */
export interface Scope {
  readonly entryPoints: readonly EntryPoint[];
  /** The offsets of the functions that are not run as entry points. */
  readonly skipped: ReadonlySet<number>;
  /** The offsets of the functions that only other entry points execute. */
  readonly idle: ReadonlySet<number>;
}

/** These findings combine what several entry points do. */
const WHOLE_FILE: ReadonlySet<FindingKind> = new Set(['auto-commit', 'invalid-producer']);

/** These findings are dropped if another entry point makes the test true, handles the error or ends the transaction. */
const EXCUSABLE: readonly FindingKind[] = ['dead-test', 'abortable-test', 'swallowed', 'left-open'];

/** Whether some findings may be new only because the entry point that excuses them was skipped. */
export const mayExcuse = ({ skipped }: Scope, newKinds: ReadonlySet<FindingKind>): boolean =>
  skipped.size > 0 && EXCUSABLE.some((kind) => newKinds.has(kind));

export const wholeFile = ({ entryPoints }: Analysis): Scope => ({
  entryPoints,
  skipped: new Set(),
  idle: new Set(),
});

/** The innermost of some functions that contains a range. */
function innermost(
  functions: Iterable<TSESTree.Node>,
  [start, end]: TSESTree.Range,
): TSESTree.Node | undefined {
  let found: TSESTree.Node | undefined;
  for (const fn of functions)
    if (fn.range[0] < start && end < fn.range[1] && (!found || fn.range[0] > found.range[0])) found = fn;
  return found;
}

const registers = (parent: EntryPoint, { node }: EntryPoint): boolean =>
  node !== undefined && parent.registers.has(node);

export function scopeOf({ resolves, change }: Proposal, analysis: Analysis): Scope {
  const { entryPoints: all, complete } = analysis;
  if (!complete || resolves.some(({ kind }) => WHOLE_FILE.has(kind))) return wholeFile(analysis);
  const executed = new Set(all.flatMap(({ calls }) => [...calls]));
  const changed = [...resolves.map(({ node }) => node), ...change].map(({ range }) =>
    innermost(executed, range),
  );
  const running = all.filter(({ calls }) => changed.some((fn) => fn && calls.has(fn)));
  // What the top level does can matter to every entry point.
  if (changed.includes(undefined) || running.some(({ node }) => !node)) return wholeFile(analysis);
  const concerned = reachableFrom(running, (member) => all.filter((other) => registers(member, other)));
  // An error test in a shared function may be alive only because of the changed code.
  const testing = [...analysis.errorTests.keys()]
    .flatMap(({ range }) => innermost(executed, [range[0] + 1, range[1] - 1]) ?? [])
    .filter((fn) => [...concerned].some(({ calls }) => calls.has(fn)));
  for (const entry of all) if (testing.some((fn) => entry.calls.has(fn))) concerned.add(entry);
  const selected = reachableFrom(concerned, (member) =>
    all.filter((other) => !other.node || registers(other, member)),
  );

  const needed = new Set([...selected].flatMap(({ calls }) => [...calls]));
  const idle = [...executed].filter((fn) => !needed.has(fn)).map(({ range }) => range[0]);
  const others = all.flatMap((entry) => (selected.has(entry) ? [] : (entry.node?.range[0] ?? [])));
  // Without its callers, an idle function would become an entry point.
  return { entryPoints: [...selected], skipped: new Set([...others, ...idle]), idle: new Set(idle) };
}
