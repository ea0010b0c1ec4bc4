/* Prunes a costly loop or recursion: a state starts another iteration only if it has a new trait. */
import { COSTLY_STEPS } from '../../coverage-limits.js';
import { isActive } from '../../domain/sessions.js';
import { isWithin, type Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { isModelCode } from '../../project/project.js';
import type { Interpreter } from '../interpreter.js';
import { isConstant, outlinesOf, SeenTraits, type Locals } from './traits.js';

/** One execution of a loop, or the recursive calls that one activation makes at one site. */
export class Repetition {
  readonly #seen = new SeenTraits();
  /** The states of the cheap iterations. Their traits are computed only if they are needed. */
  readonly #early: [State, Locals][] = [];
  readonly #failedAfter = new Set<'failure' | 'commit'>();
  #firstConstants: readonly string[] | undefined;

  constructor(
    private readonly interpreter: Interpreter,
    private readonly site: Site,
    private readonly firstStep = interpreter.pruning.steps,
  ) {}

  #record(state: State, locals: Locals): { isNew: boolean; failsAgain: boolean } {
    const outlines = outlinesOf(this.interpreter, state, locals);
    const isNew = this.#seen.add(state, outlines);
    return { isNew, failsAgain: isNew && this.#failsAgain(state, outlines) };
  }

  /**
   * Each failure is explored in the first iteration. Its constants may have decided a test in a handler, as
   * in `if (attempt === 2)`. If one has changed, the failures are explored once more after a commit, and once
   * more after a failure.
   */
  #failsAgain({ errors, sessions, isEnteringLoop }: State, outlines: readonly string[]): boolean {
    const first = this.#firstConstants;
    this.#firstConstants ??= outlines.filter(isConstant);
    if (!first || (isEnteringLoop && errors.length === 0)) return true;
    if (first.every((outline) => outlines.includes(outline))) return false;
    const hasCommitted = sessions.some(({ phase }) => phase === 'committed');
    const after = errors[0]?.table ? 'failure' : hasCommitted ? 'commit' : undefined;
    if (!after || this.#failedAfter.has(after)) return false;
    this.#failedAfter.add(after);
    return true;
  }

  /** Whether a state starts an iteration. If so, sets its {@link State.settledIn}. */
  admits(state: State, locals: Locals): boolean {
    const { site } = this;
    const { pruning } = this.interpreter;
    // A loop inside a transaction may be a retry, whose later iterations show the mistake.
    const isInTransaction = state.sessions.some(
      (session) => isActive(session) && !(session.begin && isWithin(session.begin, site)),
    );
    const spent = pruning.steps - this.firstStep;
    if (isInTransaction && spent < COSTLY_STEPS.loopInTransaction) return true;
    if (state.settledIn === site) state.settledIn = undefined;
    const isNested = state.isSettledAt(site);
    const isCostly = spent >= COSTLY_STEPS.loop || pruning.costlyPlaces.has(site.at);
    if (!isCostly && !isNested) {
      this.#early.push([state.fork(), locals]);
      return true;
    }
    if (isCostly && !isModelCode(site.at)) pruning.costlyPlaces.add(site.at);
    for (const early of this.#early.splice(0)) this.#record(...early);
    const { isNew, failsAgain } = this.#record(state, locals);
    if (!failsAgain && !isNested) state.settledIn = site;
    if (!isNew) pruning.noteDropped(site);
    return isNew;
  }
}
