/* Prunes a costly loop or recursion: a state starts another iteration only if it has a new trait. */
import { COSTLY_STEPS } from '../../coverage-limits.ts';
import { isActive } from '../../domain/sessions.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isModelCode } from '../../project/project.ts';
import type { Interpreter } from '../interpreter.ts';
import { outlinesConstant, outlinesOf, SeenTraits, type Locals } from './traits.ts';

/** How the previous iteration has ended, if with an error of the client or with a commit. */
function previousEndOf(state: State): 'failure' | 'commit' | undefined {
  if (state.errors[0]?.table) return 'failure';
  return state.hasCommitted ? 'commit' : undefined;
}

/** One execution of a loop, or the recursive calls that one activation makes at one site. */
export class LoopRun {
  readonly #seen = new SeenTraits();
  /** The states of the cheap iterations. Their traits are computed only if they are needed. */
  readonly #early: [State, Locals][] = [];
  /** The ends of an iteration (see `previousEndOf`) after which calls have already been allowed to fail. */
  readonly #exploredAfter = new Set<'failure' | 'commit'>();
  /** The outlines of the constants with which the first iteration has started. */
  #firstConstants: readonly string[] | undefined;

  private readonly interpreter: Interpreter;
  private readonly site: Site;
  private readonly firstStep;

  constructor(interpreter: Interpreter, site: Site, firstStep = interpreter.pruning.steps) {
    this.interpreter = interpreter;
    this.site = site;
    this.firstStep = firstStep;
  }

  #record(state: State, locals: Locals): { isNew: boolean; exploresFailures: boolean } {
    const outlines = outlinesOf(this.interpreter, state, locals);
    const isNew = this.#seen.add(state, outlines);
    return { isNew, exploresFailures: isNew && this.#exploresFailures(state, outlines) };
  }

  /**
   * Whether calls may fail in the iteration that a state starts. They may in the first one. A handler can
   * behave differently later, as with `if (attempt === 2)`. So if a constant has changed since, they may fail
   * in two more iterations: one that follows a commit, and one that follows a failure.
   */
  #exploresFailures(state: State, outlines: readonly string[]): boolean {
    const firstConstants = this.#firstConstants;
    this.#firstConstants ??= outlines.filter(outlinesConstant);
    const isFirstIteration = !firstConstants || (state.isEnteringLoop && state.errors.length === 0);
    if (isFirstIteration) return true;

    const hasSameConstants = firstConstants.every((outline) => outlines.includes(outline));
    if (hasSameConstants) return false;

    const previousEnd = previousEndOf(state);
    if (!previousEnd || this.#exploredAfter.has(previousEnd)) return false;
    this.#exploredAfter.add(previousEnd);
    return true;
  }

  /**
   * Whether a state starts an iteration. If the failures in that iteration need not be explored again, sets
   * {@link State.prunedLoop}.
   */
  admits(state: State, locals: Locals): boolean {
    const { site } = this;
    const { pruning, ledger } = this.interpreter;
    // A loop inside a transaction may be a retry, whose later iterations show the mistake.
    const isInTransaction = state.sessions.some(
      (session) => isActive(session) && !(session.begin && isWithin(session.begin, site)),
    );
    const spent = pruning.steps - this.firstStep;
    if (isInTransaction && spent < COSTLY_STEPS.loopInTransaction) return true;

    // This loop decides anew for each iteration. The decision of a loop around it stays.
    if (state.prunedLoop === site) state.prunedLoop = undefined;
    const isInPrunedLoop = state.isInPrunedLoop(site);
    const isCostly = spent >= COSTLY_STEPS.loop || pruning.costlyPlaces.has(site.at);
    if (!isCostly && !isInPrunedLoop) {
      this.#early.push([state.fork(), locals]); // a cheap loop is not pruned
      return true;
    }

    if (isCostly && !isModelCode(site.at)) pruning.costlyPlaces.add(site.at);
    for (const early of this.#early.splice(0)) this.#record(...early);

    const { isNew, exploresFailures } = this.#record(state, locals);
    if (!exploresFailures && !isInPrunedLoop) state.prunedLoop = site;
    if (!isNew) ledger.noteDrop('pruned', site);
    return isNew;
  }
}
