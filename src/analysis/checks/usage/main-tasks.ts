/*
 * Finds the dropped calls that start a program's main work. Nothing is meant to wait for them, an `await`
 * might never end, and an unhandled rejection ends the process:
 *
 *   main();
 *   async onModuleInit() { this.relayUntilStopped(); }
 */
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Call, LoopEnd } from '../../ir/instructions.ts';
import { functionAt, isCallThat } from '../queries/code-at.ts';
import { userSite } from '../queries/report-sites.ts';

function endOf(interpreter: Interpreter, loop: Site): LoopEnd | undefined {
  for (const { terminator } of functionAt(interpreter, loop)?.blocks ?? []) {
    if (terminator.op === 'repeat' && terminator.at === loop.at) return terminator.endsBy;
  }
  return undefined;
}

const isStatement = ({ isDiscarded }: Call): boolean => isDiscarded === true;

export class MainTasks {
  /** The calls around a loop that goes on after its own commit, until other code stops it. */
  readonly #aroundEndlessLoops = new Set<Site>();
  /** The same for a loop that may end with its input, such as the pages of a query. */
  readonly #aroundOtherLoops = new Set<Site>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly noteIteration = ({ isOnSuccessPath, sessions }: State, loop: Site): void => {
    const hasCommitted = sessions.some(
      ({ phase, begin }) => phase === 'committed' && begin && isWithin(begin, loop),
    );
    if (!isOnSuccessPath || !hasCommitted) return;
    const end = endOf(this.interpreter, loop);
    for (const call of loop.chain) {
      if (end === 'stop') this.#aroundEndlessLoops.add(call);
      if (end === 'unknown') this.#aroundOtherLoops.add(call);
    }
  };

  isStartedBy(site: Site): boolean {
    const { interpreter } = this;
    if (interpreter.entry?.kind === 'module' && site.chain.length === 1) return true;
    return this.#aroundEndlessLoops.has(site);
  }

  /** A call that may start a task after all gets no suggestion, because the `await` might never end. */
  detailOf(site: Site): 'dropped' | 'dropped-loop' {
    const { interpreter } = this;
    if (!this.#aroundOtherLoops.has(site)) return 'dropped';
    const isSlip =
      behaviourOf(interpreter.entry).repeats && isCallThat(interpreter, userSite(site), isStatement);
    return isSlip ? 'dropped' : 'dropped-loop';
  }
}
