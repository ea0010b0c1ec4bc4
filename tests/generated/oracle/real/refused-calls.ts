import { profileOf, type CallStyle, type ClientId } from '../../../../src/clients/index.ts';
import { isVariant } from '../../../harness/clients/observed-error.ts';
import type { RunContext } from '../../../harness/oracle/back-end.ts';
import { ProducerCalls } from '../../../harness/oracle/fakes/producer-calls.ts';
import type { OperationEvent, Fault } from '../../../harness/oracle/trace.ts';
import type { AnsweringBroker } from './answering-broker.ts';
import type { Setback } from './setback.ts';

/** How the cluster brings a fault of a call about. */
export type SetbackOf = (fault: Fault, event: OperationEvent) => Setback;

const STYLES: readonly CallStyle[] = ['callback', 'sync'];

function isLocal({ client, operation }: OperationEvent, error: Error): boolean {
  const profile = profileOf(client);
  return STYLES.flatMap((style) => profile.variantsOf(operation, style)).some(
    (variant) => variant.row === 'local' && isVariant(variant, error),
  );
}

/** A broker that answers as it is told. */
type Refusing = Pick<AnsweringBroker, 'answerAlways' | 'answerAsUsual'>;

/** What the cluster of a run is told. */
export class Setbacks<Cluster extends Refusing = Refusing> {
  readonly #calls = new Map<string, number>();
  #armed: { readonly setback: Setback; readonly fault: Fault; readonly event: OperationEvent } | undefined;

  readonly context: RunContext;
  readonly cluster: Cluster;
  readonly setbackOf: SetbackOf;

  constructor(context: RunContext, cluster: Cluster, setbackOf: SetbackOf) {
    this.context = context;
    this.cluster = cluster;
    this.setbackOf = setbackOf;
  }

  /** Has the cluster refuse what the call asks of it, if the call is to fail. */
  arm(event: OperationEvent): void {
    const call = (this.#calls.get(event.operation) ?? 0) + 1;
    const fault = this.context.recorder.faults.find(
      ({ operation, occurrence, repeats }) =>
        operation === event.operation && (repeats === 'always' ? call >= occurrence : call === occurrence),
    );
    if (!fault) return;
    const setback = this.setbackOf(fault, event);
    this.cluster.answerAlways(setback.request, setback.code);
    this.#armed = { setback, fault, event };
  }

  /** The fault that has made a call fail. */
  behind(event: OperationEvent, error: Error): Fault | undefined {
    return this.#armed?.event === event && !isLocal(event, error) ? this.#armed.fault : undefined;
  }

  /** A call has ended; records that were only queued then are refused when the transaction ends. */
  ended(event: OperationEvent, error: Error | undefined, isQueued: boolean): void {
    const isArmed = this.#armed?.event === event;
    if (!error || (isArmed && !isLocal(event, error))) {
      this.#calls.set(event.operation, (this.#calls.get(event.operation) ?? 0) + 1);
    }
    const isEnd = event.operation === 'commit' || event.operation === 'abort';
    if (this.#armed && (isArmed ? !isQueued : isEnd)) this.disarm();
  }

  disarm(): void {
    if (this.#armed) this.cluster.answerAsUsual(this.#armed.setback.request);
    this.#armed = undefined;
  }
}

/** The calls to a real producer, with a cluster that refuses what a fault says. */
export class RefusedCalls extends ProducerCalls {
  readonly setbacks: Setbacks;
  /** Do its sends end when the records are queued? */
  readonly isQueueing: boolean;

  constructor(context: RunContext, client: ClientId, setbacks: Setbacks, isQueueing: boolean) {
    super(context, client);
    this.setbacks = setbacks;
    this.isQueueing = isQueueing;
  }

  override during<T>(event: OperationEvent, act: () => T): T {
    this.setbacks.arm(event);
    return act();
  }

  override faultBehind(event: OperationEvent, error: Error): Fault | undefined {
    return this.setbacks.behind(event, error) ?? super.faultBehind(event, error);
  }

  override end(event: OperationEvent, error: Error | undefined): Error | undefined {
    // librdkafka sets it on every refused EndTxn; the profile leaves it out where an abort has failed.
    if (event.operation === 'abort' && error && 'isTxnRequiresAbort' in error) {
      error.isTxnRequiresAbort = false;
    }
    const shown = super.end(event, error);
    this.setbacks.ended(event, error, this.isQueueing && event.operation === 'send');
    return shown;
  }
}
