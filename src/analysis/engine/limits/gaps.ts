/*
 * Tells whether a run may have missed paths to some code. The ledger has the entry point of each cut, so a
 * costly `relay()` withholds no report or fix in a `start()` that it never calls.
 */
import { oncePer } from '../../../support/memoize.ts';
import type { IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { relevanceOf } from '../../selection/relevance.ts';
import type { Gap } from './ledger.ts';
import type { Interpreter } from '../interpreter.ts';

type Span = Pick<Location, 'file' | 'start' | 'end'>;

const callersOf = oncePer((fn: IrFunction, module: IrModule): readonly IrFunction[] =>
  [...relevanceOf(module, [], [fn]).functions].filter((caller) => caller !== module.main),
);

/**
 * The functions of a module around a place, and those that may call them, judging by names. Empty for the top
 * level and for other files.
 */
export function functionsLeadingTo(module: IrModule, { file, start, end }: Span): readonly IrFunction[] {
  const around = module.functions.findLast(
    ({ at }) => at.file === file && at.start <= start && end <= at.end,
  );
  return around && around !== module.main ? callersOf(around, module) : [];
}

/** Whether an entry point has a gap, or the top level whose state it starts from. */
export const hasGap = (
  { ledger, coverage, project }: Interpreter,
  gap: Gap,
  entry = coverage.current,
): boolean => ledger.gaps((fn) => fn === entry || fn === project.linted.main).has(gap);

/** The gaps of all entry points that reach a place, or that might have reached it on a missed path. */
export function gapsAt(run: Pick<Interpreter, 'ledger' | 'coverage' | 'project'>, at: Span): Set<Gap> {
  const { ledger, coverage, project } = run;
  const leading = ledger.gaps().size > 0 ? functionsLeadingTo(project.linted, at) : [];
  // Without such functions, as for the top level or another file, any entry point may lead there.
  const mayReach = (entry: IrFunction): boolean =>
    leading.length === 0 ||
    entry === project.linted.main || // every entry point starts from the top level's state
    leading.some((fn) => fn === entry || coverage.entries.get(entry)?.calls.has(fn));
  return ledger.gaps(mayReach);
}

/** Whether each error that can reach a test has been followed there. */
export function hasFollowedErrorsTo(interpreter: Interpreter, test: Location): boolean {
  const gaps = gapsAt(interpreter, test);
  return !gaps.has('limit') && !gaps.has('lost-errors');
}
