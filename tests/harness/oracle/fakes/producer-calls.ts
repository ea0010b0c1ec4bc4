import { profileOf, type CallStyle, type ClientId } from '../../../../src/clients/index.ts';
import { isVariant } from '../../clients/observed-error.ts';
import type { RunContext } from '../back-end.ts';
import type { OperationEvent, OperationStart, Fault } from '../trace.ts';

const STYLES: readonly CallStyle[] = ['callback', 'sync'];

/**
 * An error that a client makes of what happened earlier, in the place of a fault of its own: undefined for
 * the client's refusals, with which nothing has happened.
 */
function consequenceOf({ client, operation }: OperationEvent, error: Error): Fault | undefined {
  const profile = profileOf(client);
  const { code } = error as { readonly code?: unknown };
  const shown = STYLES.flatMap((style) => profile.variantsOf(operation, style)).filter(
    (variant) => variant.layers[0].fields['code'] === code && isVariant(variant, error),
  );
  const [variant] = shown;
  if (!variant || shown.some(({ row }) => row === 'local')) return undefined;
  return { operation, occurrence: 0, repeats: 'once', variant };
}

/**
 * Where a call belongs: to the transaction that the producer has begun last, to one that is given, or to
 * none.
 */
export type Place = 'latest' | number | undefined;

/** The calls that a program makes to a producer, as a run records them. */
export class ProducerCalls {
  readonly producer: number;
  /** What is done now belongs to the transaction that was begun last. */
  #transaction: number | undefined;

  readonly context: RunContext;
  readonly client: ClientId;

  constructor(context: RunContext, client: ClientId) {
    this.context = context;
    this.client = client;
    this.producer = context.recorder.newProducer(client);
  }

  /** Records a call; undefined when it must not end: the process is gone, or the run would go on for ever. */
  begin(
    operation: OperationStart['operation'],
    records: readonly string[] = [],
    place: Place = 'latest',
  ): OperationEvent | undefined {
    const { recorder } = this.context;
    const isOutside = operation === 'begin' || operation === 'init' || operation === 'close';
    const transaction = place === 'latest' ? this.#transaction : place;
    const event = recorder.begin({
      client: this.client,
      producer: this.producer,
      operation,
      transaction: isOutside ? undefined : transaction,
      records,
    });
    return recorder.isOver ? undefined : event;
  }

  /** Has the client do what a call is for. */
  during<T>(_deed: OperationEvent, act: () => T): T {
    return act();
  }

  /** The fault behind an error that a call has failed with; undefined for an error of the client's own. */
  faultBehind(event: OperationEvent, error: Error): Fault | undefined {
    return consequenceOf(event, error);
  }

  /**
   * Records how a call ended: with an error of the client's, or without. Gives the error that the program
   * gets.
   */
  end(event: OperationEvent, error: Error | undefined): Error | undefined {
    const { recorder } = this.context;
    if (error) {
      recorder.failed(event, error, this.faultBehind(event, error));
    } else {
      if (event.operation === 'begin') this.#transaction = event.transaction = recorder.newTransaction();
      recorder.succeeded(event);
    }
    return error;
  }

  /** A call that gives a promise. */
  async promised<T>(
    operation: OperationStart['operation'],
    records: readonly string[],
    act: () => Promise<T>,
  ): Promise<T> {
    const event = this.begin(operation, records);
    if (!event) return new Promise(() => undefined);
    let value: T | undefined;
    let thrown: Error | undefined;
    try {
      value = await this.during(event, act);
    } catch (error) {
      thrown = error as Error;
    }
    const shown = this.end(event, thrown);
    if (shown) throw shown;
    return value as T;
  }
}
