/*
 * Tells whether a call can follow the one that has failed, and whether its producer outlives it. A broken
 * producer that nobody uses again needs no recovery, so endings.ts and kept-errors.ts ask here first.
 */
import type { ErrorRecord } from '../../../domain/errors.ts';
import { contentsOf } from '../../../domain/heap.ts';
import type { Value } from '../../../domain/values.ts';
import { functionsIn } from '../../../engine/calls/reached-code.ts';
import { behaviourOf } from '../../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../../engine/entry-points/invoke.ts';
import { STOPPED } from '../../../engine/entry-points/second-call.ts';
import type { Exit, Interpreter, Invocation } from '../../../engine/interpreter.ts';
import type { IrFunction } from '../../../ir/instructions.ts';
import type { Creation, Observer, OperationEvent } from '../../../kafka/events.ts';
import { exportedBy, outliving } from '../../queries/exits.ts';

export class Lifetimes implements Observer {
  /**
   * The entry point that has created each producer. It is undefined if the creation ran only to compute
   * values, outside the paths that are checked: such a producer belongs to all entry points.
   */
  readonly #makers = new Map<Value, IrFunction | undefined>();
  /** For each producer, the entry points that do more with it than close it. */
  readonly #users = new Map<Value, Set<IrFunction>>();
  /** For each method of an object such as `new Writable({ write })`, the route that constructs the object. */
  readonly #methodMakers = new Map<IrFunction, IrFunction>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly created = ({ created }: Creation): void => {
    this.#makers.set(created, this.interpreter.isValuesOnly ? undefined : this.interpreter.coverage.current);
  };

  readonly calledUnknown = (callee: Value, { isNew, receiver, args, state }: Invocation): void => {
    const { entry, coverage } = this.interpreter;
    if (!isNew || !behaviourOf(entry).repeats) return;

    // The methods may be those of the class, of the object that is being constructed, or of an argument.
    const owners = [state.get(callee)?.fields.get('prototype'), state.get(receiver)?.prototype, ...args];
    const methods = owners.flatMap((owner) => contentsOf(owner && state.get(owner))).flatMap(functionsIn);
    for (const method of methods) this.#methodMakers.set(method, coverage.current);
  };

  readonly operation = ({ operation, producer }: OperationEvent): void => {
    if (operation !== 'close') {
      this.#users.getOrInsert(producer, new Set()).add(this.interpreter.coverage.current);
    }
  };

  /**
   * Whether the entry point may run again after this exit. A producer that was passed as an argument is the
   * caller's responsibility, and does not count. A `side` exit ends only a listener, not the entry point.
   */
  mayRunAgain({ kind, entry, state, site }: Exit, { producer }: ErrorRecord): boolean {
    const { isResultDiscarded, repeats, runsOnce } = behaviourOf(entry);
    // The path is marked STOPPED if it has called `server.close()`, `clearInterval()` or the like.
    if (kind === 'exit' || kind === 'side' || runsOnce || state.marks & STOPPED) return false;

    // Nothing catches the throw in `setInterval(async () => { throw error; })`, so it ends the process.
    // The same holds for a route whose server catches no rejections, and so repeats it only `after-return`.
    const isCrash = kind === 'throw' && (isResultDiscarded ?? repeats === 'after-return');
    return !isCrash && !isArgument(producer, site);
  }

  /**
   * Whether a method's object is created for each request, around a producer that is not. A failure that
   * destroys such a stream then leaves the producer in use. Final once all entry points have run.
   */
  outlives(producer: Value, method: IrFunction): boolean {
    const maker = this.#methodMakers.get(method);
    return maker !== undefined && maker !== this.#makers.get(producer);
  }

  /** Whether the running entry point has made a producer, and exits without storing or returning it. */
  isLocal(exit: Exit, producer: Value): boolean {
    const { interpreter } = this;
    return (
      this.#makers.get(producer) === interpreter.coverage.current &&
      !outliving(interpreter, exit).has(producer)
    );
  }

  /** Whether a producer is exported, or used by several entry points. Final once all of them have run. */
  isShared(producer: Value): boolean {
    return exportedBy(this.interpreter).has(producer) || (this.#users.get(producer)?.size ?? 0) > 1;
  }
}
