/*
 * The consumer beside a producer with the Java client's API. Such a consumer is unknown code that the program
 * polls. If it is the project's own declaration, stub or proxy, its Java methods are treated as unknown too.
 */
import { AUTO_COMMIT_KEY, CONSUMER_METHODS } from '../../../clients/java-methods.ts';
import type { Outcome } from '../../domain/state.ts';
import { shapeOf, type Closure, type Term } from '../../domain/values.ts';
import { callUnknown, uninterpreted } from '../../engine/calls/unknown-calls.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { resultShape } from '../../engine/objects/shapes.ts';
import { creationBy } from '../creations.ts';
import type { Observer } from '../events.ts';
import type { Assumptions } from '../recognition/inference.ts';
import { JAVA_PRODUCER } from '../recognition/java-producers.ts';
import { mayRecoverItself, methodOf, withHelpers } from '../recognition/own-methods.ts';
import { settingIn } from '../settings-reader.ts';

export class JavaConsumers {
  readonly #hasJavaProducer: boolean;

  private readonly interpreter: Interpreter;
  private readonly observer: Required<Observer>;

  /** @param assumed - The assumptions that an earlier run has inferred. */
  constructor(interpreter: Interpreter, observer: Required<Observer>, assumed: Assumptions) {
    this.interpreter = interpreter;
    this.observer = observer;
    this.#hasJavaProducer = [...assumed.values()].some(
      (shape) => shape.is === 'client' && shape.client === JAVA_PRODUCER.client,
    );
  }

  /**
   * Notes a constructor or unknown code that gets `{ 'enable.auto.commit': … }`. A consumer without that
   * setting is left out, because a wrapper may supply it.
   */
  noteCreation(callee: Term | Closure, call: Invocation): void {
    const { interpreter } = this;
    const { state, args, receiver, isNew } = call;
    const [settings] = args;
    if (!this.#hasJavaProducer || !settings || !state.get(settings)) return;
    if (typeof settingIn(interpreter, state, settings, [AUTO_COMMIT_KEY]) !== 'object') return;

    const shape = resultShape(interpreter, shapeOf(callee));
    const created =
      callee.kind === 'closure'
        ? receiver
        : uninterpreted(interpreter, callee, call, isNew ? 'new' : 'call', { shape });
    const { client } = JAVA_PRODUCER;
    this.observer.createdConsumer({ ...creationBy(call, created), client, settings: [settings], path: [] });
  }

  #isOwnConsumer({ state, receiver }: Invocation): boolean {
    const poll = methodOf(state, receiver, 'poll');
    const module = poll && this.interpreter.project.moduleOf(poll.owner.file);
    if (!module || !CONSUMER_METHODS.some((name) => methodOf(state, receiver, name))) return false;
    // Unlike Java's, the project's `poll()` may rewind by itself: `if (this.isDirty) await this.seek(…)`.
    const functions = withHelpers(poll.fn ? [poll.fn] : [], module);
    return !mayRecoverItself(functions) && !functions.some(({ names }) => names.has('seek'));
  }

  /** Calls a method of the project's own consumer. Undefined if it is to be called like any other. */
  callMethod(name: string, call: Invocation): Outcome[] | undefined {
    const isJavaMethod = name === 'poll' || CONSUMER_METHODS.includes(name);
    if (!this.#hasJavaProducer || !isJavaMethod || !this.#isOwnConsumer(call)) return undefined;
    const { values } = this.interpreter;
    const callee = values.field(values.term('typed', [call.receiver]), name);
    return callUnknown(this.interpreter, callee, call, false);
  }
}
