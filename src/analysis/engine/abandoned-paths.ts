/* Records the paths that the engine abandons, and why. */
import { oncePer } from '../../support/memoize.js';
import type { Site } from '../domain/sites.js';
import type { Outcome, State } from '../domain/state.js';
import type { IrFunction } from '../ir/instructions.js';
import { namesBegin } from '../selection/relevance.js';
import type { Invocation, Limit, Machine, PathEnd } from './machine.js';

/** @param fn - The function that the path would have executed. */
export function noteLimit(m: Machine, kind: Limit['kind'], site: Site, state: State, fn: IrFunction): void {
  // A limit in a wiring file is reported when that file is linted itself.
  if (m.wiring) return;
  // The reserve is released at the first transaction that is not analysed in another file.
  const isInCaller = m.reserve > 0;
  const begins = fn.at.file === m.project.linted.file && namesBegin(fn);
  addLimit(m, { kind, site, isInCaller, mayHideMistake: !isInCaller && (state.isBusy || begins) });
}

export function addLimit(m: Machine, limit: Limit, entry?: IrFunction): void {
  m.limits.push(limit);
  m.coverage.noteGap('cut', m.isMuted, entry);
}

/** Records that an error is looked up in a table that was too large to evaluate. */
export function noteOversizedTable(m: Machine, { errors }: State, site: Site): void {
  if (errors.some(({ table }) => table)) addLimit(m, { kind: 'rows', site, mayHideMistake: true });
}

/**
 * The uses of `null` or `undefined` as an object or a function inside installed packages. See
 * package-calls.ts.
 */
export const typeErrorsOf = oncePer<Machine, [], { count: number; areIgnored: boolean }>(() => ({
  count: 0,
  areIgnored: false,
}));

export const ignoresTypeErrorAt = (m: Machine, { at }: Site): boolean =>
  typeErrorsOf(m).areIgnored && m.project.isInstalled(at.file);

/** Ends a path that reaches no exit. Nothing is concluded from it, and `explain` gives the reason. */
export function endPath(
  m: Machine,
  { state, site }: Pick<Invocation, 'state' | 'site'>,
  reason: PathEnd,
): Outcome[] {
  if (reason === 'nullish' && m.project.isInstalled(site.at.file)) typeErrorsOf(m).count++;
  m.events.ended(state, site, reason);
  return [];
}
