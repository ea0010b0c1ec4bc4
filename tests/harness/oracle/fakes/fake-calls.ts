import type { RunContext } from '../back-end.ts';
import type { OperationEvent, Fault } from '../trace.ts';
import { errorOf } from './error-of.ts';
import { ProducerCalls } from './producer-calls.ts';

/** A call of a program's, while a fake is at it. */
export class Call {
  #fault: Fault | undefined;
  #isAsked = false;
  #hasStruck = false;
  /** The program gets the error as the package makes it, which the profile does not have. */
  isAsItIs = false;

  readonly event: OperationEvent;
  readonly context: RunContext;

  constructor(event: OperationEvent, context: RunContext) {
    this.event = event;
    this.context = context;
  }

  /** Has a broker answer: the error that it answers with, the same however many requests the call takes. */
  ask(): Fault | undefined {
    if (!this.#isAsked) {
      this.#isAsked = true;
      this.#fault = this.context.recorder.faultOf(this.event);
    }
    return this.#fault;
  }

  /** The error has come about: it is what the program gets. */
  strike(): void {
    this.#hasStruck = this.#fault !== undefined;
  }

  /** The error that a broker's answer has made of this call. */
  get struck(): Fault | undefined {
    return this.#hasStruck ? this.#fault : undefined;
  }
}

/** The calls to a fake's producer: what a broker answers, and the errors that faults make of it. */
export class FakeCalls extends ProducerCalls {
  readonly #calls = new WeakMap<OperationEvent, Call>();

  callOf(event: OperationEvent): Call {
    const known = this.#calls.get(event);
    if (known) return known;
    const call = new Call(event, this.context);
    this.#calls.set(event, call);
    return call;
  }

  override faultBehind(event: OperationEvent, error: Error): Fault | undefined {
    return this.callOf(event).struck ?? super.faultBehind(event, error);
  }

  /** The program gets the error of the fault that has struck, in the form of the profile. */
  override end(event: OperationEvent, error: Error | undefined): Error | undefined {
    const call = this.callOf(event);
    // Whatever closing asks of a broker, it is no request of a transaction's.
    if (event.operation === 'close' && call.ask()) call.strike();
    const { struck } = call;
    return super.end(event, struck && !call.isAsItIs ? errorOf(this.client, struck.variant) : error);
  }
}
