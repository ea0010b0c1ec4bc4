/*
 * What the checks subscribe to. They may set their own marks and statuses on a state, and change nothing
 * else.
 */
import type { ClientId, MethodMember } from '../../clients/index.ts';
import type { ErrorRecord, OperationCall } from '../domain/errors.ts';
import type { Session } from '../domain/sessions.ts';
import type { Site } from '../domain/sites.ts';
import type { State } from '../domain/state.ts';
import type { Term, Value } from '../domain/values.ts';
import type { EngineEvents, Exit, Invocation, Interpreter } from '../engine/interpreter.ts';
import type { Location } from '../ir/instructions.ts';
import type { Operation } from '../../taxonomy/index.ts';

/** A call of a client's method or class, whether or not it is an operation. */
export interface ClientCall {
  readonly client: ClientId;
  /** The receiver's type in the profile. */
  readonly type: string;
  readonly name: string;
  readonly receiver: Term;
  readonly method: MethodMember;
  readonly invocation: Invocation;
  /** The producer that the receiver is or belongs to. */
  readonly producer: Value;
  /** The transaction runner that makes the call. */
  readonly runner?: Term;
}

/** An operation that is about to run in, or for, a transaction. */
export interface OperationEvent extends ClientCall {
  readonly interpreter: Interpreter;
  readonly operation: Operation;
  readonly state: State;
  readonly site: Site;
  readonly call: OperationCall;
  readonly session: Session;
  /** The identity of the records of a send, or of the offsets. */
  readonly payload: Term | undefined;
  /** The sends that have been reached so far, on any path. */
  readonly sends: ReadonlySet<Site>;
  /** A path without an error has come here before. */
  readonly isOnSuccessPath: boolean;
}

export interface Creation {
  readonly client: ClientId;
  readonly state: State;
  readonly site: Site;
  readonly created: Value;
  /** The session of the producer that the same code has made before, as in a loop's last iteration. */
  readonly previous?: Session | undefined;
  /** The settings that count, the created object's own first. */
  readonly settings: readonly Value[];
  /** The settings of the object whose method has made it. */
  readonly clientSettings?: Value;
  /** The second argument of a class, from which alone node-rdkafka takes the settings of topics. */
  readonly topicSettings?: readonly Value[];
  /** Where the settings stand in the first argument. */
  readonly path: readonly string[];
  readonly at: Location;
}

export interface Observer extends Partial<EngineEvents> {
  /** A producer is made. Also raised while code is run only for its values. */
  created?(event: Creation): void;
  /** A consumer is made. Also raised while code is run only for its values. */
  createdConsumer?(event: Creation): void;
  /** A method of the client is called. */
  called?(event: ClientCall): void;
  /** A method that the receiver lacks is called. It has an operation if another client has that method. */
  calledForeign?(event: Omit<ClientCall, 'method' | 'producer'>, operation: Operation | undefined): void;
  /** An operation is about to run. */
  operation?(event: OperationEvent): void;
  /** The path has gone on to other work, and the error is no longer tracked. */
  abandoned?(state: State, error: ErrorRecord, all: readonly ErrorRecord[]): void;
  /**
   * The next call of an entry point performs an operation, up to its first begin. `errors` are those that the
   * call before has left behind.
   */
  nextCall?(event: OperationEvent, errors: readonly ErrorRecord[]): void;
  /** An operation has failed, and the state has its error. */
  raised?(state: State, error: ErrorRecord): void;

  /** A path leaves its entry point. */
  exit?(exit: Exit): void;
  /** All entry points have run. */
  finish?(): void;
}
