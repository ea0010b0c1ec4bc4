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
import { functionAt } from '../queries/code-at.ts';

/** Whether a loop is a `while`, a `for (;;)` or a `for await`, and not one over a list or a counter. */
function isOpenEnded(interpreter: Interpreter, loop: Site): boolean {
  const blocks = functionAt(interpreter, loop)?.blocks ?? [];
  return blocks.some(({ terminator: end }) => end.op === 'repeat' && end.at === loop.at && end.isOpenEnded);
}

export class MainTasks {
  /** The calls around an open-ended loop that goes on after its own commit. */
  readonly #aroundLoops = new Set<Site>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly noteIteration = ({ isOnSuccessPath, sessions }: State, loop: Site): void => {
    const hasCommitted = sessions.some(
      ({ phase, begin }) => phase === 'committed' && begin && isWithin(begin, loop),
    );
    if (!isOnSuccessPath || !hasCommitted || !isOpenEnded(this.interpreter, loop)) return;
    for (const call of loop.chain) this.#aroundLoops.add(call);
  };

  isStartedBy(call: Site): boolean {
    const { entry } = this.interpreter;
    if (entry?.kind === 'module' && call.chain.length === 1) return true;
    return this.#aroundLoops.has(call) && !behaviourOf(entry).repeats;
  }
}
