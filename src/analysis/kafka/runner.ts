/*
 * A model of the module that `kafka-transactions runner` prints. Its callers see `run(work)` as a begin, a
 * call of `work` and a commit. After any failure of Kafka it aborts, replaces the producer and rejects with a
 * `TransactionError`. Its own code is analysed only in its own file.
 */
import { methodsOf, type ClientId } from '../../clients/index.ts';
import { has, Status, type ErrorRecord } from '../domain/errors.ts';
import { heapObject } from '../domain/heap.ts';
import { newSession } from '../domain/sessions.ts';
import type { Site } from '../domain/sites.ts';
import { returning, throwing, type Outcome, type State } from '../domain/state.ts';
import { fieldNameOf, shapeOf, type Closure, type Term, type Value } from '../domain/values.ts';
import { allocate } from '../engine/collections/collections.ts';
import { onCatch, onThrow } from '../engine/errors/error-flow.ts';
import { innerCall, type Invocation, type Interpreter, type Position } from '../engine/interpreter.ts';
import { awaitValue, runAsync } from '../engine/promises.ts';
import type { Location } from '../ir/instructions.ts';
import { MODEL_PREFIX } from '../project/project.ts';
import type { Operation } from '../../taxonomy/index.ts';
import { clientShape, handleTypeOf, kindOf, memberOf, memberValue, partOf } from './api.ts';
import { impliedCall, type ClientCalls } from './calls/client-calls.ts';

/** Like a library's model, the runner has no lines: what happens in it is placed at the user's call. */
const IN_RUNNER: Location = { file: `${MODEL_PREFIX}runner`, start: 0, end: 0, line: 1, column: 0 };

export const isInRunner = (site: Site | undefined): boolean => site?.at === IN_RUNNER;

/** One call of `run`. */
class Run {
  private readonly interpreter: Interpreter;
  private readonly calls: ClientCalls;
  private readonly runner: Term;
  private readonly client: ClientId;
  private readonly call: Invocation;

  constructor(
    interpreter: Interpreter,
    calls: ClientCalls,
    runner: Term,
    client: ClientId,
    call: Invocation,
  ) {
    this.interpreter = interpreter;
    this.calls = calls;
    this.runner = runner;
    this.client = client;
    this.call = call;
  }

  #invocation(step: string, state: State, args: readonly Value[] = []): Invocation {
    const site = this.call.site.child(this.interpreter.values.constant(step), IN_RUNNER);
    return { ...innerCall(this.interpreter, this.call, site, args), state };
  }

  #awaited(outcomes: readonly Outcome[], position: Position): Outcome[] {
    return outcomes.flatMap((outcome) =>
      outcome.isThrow ? outcome : awaitValue(this.interpreter, outcome.state, outcome.value, position),
    );
  }

  /** The producer from the factory that the runner was created with. The factory's effects are discarded. */
  #producer(): Term {
    const { interpreter, runner, call } = this;
    const state = call.state.fork();
    state.errors = [];
    const factory = runner.op === 'resource' ? runner.args[0] : undefined;
    const made = factory
      ? interpreter.call(interpreter.force(state, factory), {
          ...this.#invocation('create', state),
          isInTry: false,
        })
      : [];
    const producer = made.find(({ value }) => kindOf(value) === 'producer')?.value;
    return producer?.kind === 'term'
      ? producer
      : partOf(interpreter.values, runner, clientShape(this.client, 'producer'));
  }

  #operate(operation: Operation, state: State, producer: Term): Outcome[] {
    const { client, runner } = this;
    const returns = operation === 'begin' ? handleTypeOf(client) : 'other';
    const invocation = this.#invocation(operation, state);
    const event = impliedCall(client, producer, { operation, style: 'promise', returns }, invocation);
    return this.#awaited(this.calls.call({ ...event, runner }), invocation);
  }

  /** The argument of `work`. For a client that takes callbacks, its `sendOffsets` is promisified. */
  #transaction(state: State, handle: Value): Value {
    const { interpreter, client } = this;
    const [offsets] = methodsOf(client, 'sendOffsets');
    const method =
      offsets && handle.kind === 'term'
        ? memberValue(interpreter.values, state, handle, offsets.name)
        : undefined;
    const member = memberOf(shapeOf(method));
    if (!method || member?.is !== 'method' || member.style !== 'callback') return handle;
    const fields = new Map<string, Value>([
      // The engine's form of `{ ...handle, sendOffsets }`.
      ['[...producer]', handle],
      ['sendOffsets', interpreter.values.bound(interpreter.values.library('promisified'), handle, [method])],
    ]);
    return allocate(
      interpreter,
      state,
      this.#invocation('transaction', state).site,
      heapObject('record', { fields }),
    );
  }

  /** The failure of Kafka in this run, whether or not the work has caught it. */
  #failureIn(state: State): ErrorRecord | undefined {
    const { site } = this.#invocation('begin', state);
    return state.errors.find(
      (error) =>
        error.table &&
        !has(error, Status.ClosedOrReplaced) &&
        error.origins.some(({ begin }) => begin === site),
    );
  }

  #reject({ state, value }: Outcome, producer: Term): Outcome {
    const { interpreter } = this;
    const { site } = this.#invocation('reject', state);
    const failure = this.#failureIn(state);
    const error = failure
      ? interpreter.values.term('wrapped', [interpreter.values.term('error', [], { taint: failure.bit })])
      : value;
    onCatch(interpreter, state, error, site);
    // In this model the abort and the close never fail, so they change `state` in place and need no outcomes.
    if (state.sessionOf(producer)?.phase === 'open') this.#operate('abort', state, producer);
    if (failure) this.#operate('close', state, producer);
    onThrow(interpreter, state, error, site);
    return throwing(state, error);
  }

  outcomes(): Outcome[] {
    const { interpreter, call, client } = this;
    const producer = this.#producer();
    const work = interpreter.force(call.state, call.args[0] ?? interpreter.values.term('unknown'));
    // Goes on with `next` on the paths on which a step has succeeded, and rejects on the others.
    const then = (outcomes: readonly Outcome[], next: (outcome: Outcome) => Outcome[]): Outcome[] =>
      outcomes.flatMap((outcome) =>
        outcome.isThrow || this.#failureIn(outcome.state) ? this.#reject(outcome, producer) : next(outcome),
      );

    call.state.putSession(newSession(client, producer, producer));
    return then(this.#operate('begin', call.state, producer), (begun) => {
      const inner = {
        ...this.#invocation('work', begun.state, [this.#transaction(begun.state, begun.value)]),
        isInTry: true,
      };
      return then(this.#awaited(interpreter.call(work, inner), inner), ({ state, value }) =>
        then(this.#operate('commit', state, producer), (committed) => [returning(committed.state, value)]),
      );
    });
  }
}

/** The outcome of `createTransactionRunner`; undefined for any other function. */
export function createRunner(
  interpreter: Interpreter,
  { fn }: Closure,
  { state, site, args }: Invocation,
): Outcome[] | undefined {
  const client =
    fn.name === 'createTransactionRunner' ? interpreter.project.runnerClientOf(fn.at.file) : undefined;
  if (!client) return undefined;
  // The factory's settings are checked in its own file, wherever `run` is called.
  if (args[0]) interpreter.expose(state, args[0], { kind: 'callback' });
  const shape = { is: 'runner', client, type: 'runner' } as const;
  return [returning(state, interpreter.values.term('resource', args.slice(0, 1), { site, shape }))];
}

/** The outcomes of a runner's `run`; undefined for any other function. */
export function callRunner(
  interpreter: Interpreter,
  calls: ClientCalls,
  callee: Term,
  call: Invocation,
): Outcome[] | undefined {
  const [runner] = callee.args;
  if (runner?.kind !== 'term' || runner.shape?.is !== 'runner') return undefined;
  const { client } = runner.shape;
  const { state, site } = call;

  return fieldNameOf(callee) === 'run'
    ? runAsync(interpreter, state, site, () => new Run(interpreter, calls, runner, client, call).outcomes())
    : undefined;
}
