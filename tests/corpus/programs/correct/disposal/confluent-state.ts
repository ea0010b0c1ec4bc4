import { KafkaJS } from '@confluentinc/kafka-javascript';

type Producer = KafkaJS.Producer;

const kafka = new KafkaJS.Kafka({ kafkaJS: { clientId: 'meters', brokers: ['localhost:9092'] } });
export const producer = kafka.producer({ kafkaJS: { transactionalId: 'meter-values', idempotent: true } });

interface Value {
  meter: string;
  amount: number;
  unit?: string;
}

const toMessage = ({ meter, amount, unit = 'kWh' }: Value) => ({ key: meter, value: `${amount} ${unit}` });
const logAbort = (error: unknown) => console.error('the abort failed', error);

// The helper takes the producer, guards the abort and always throws what it was given.
async function rollBack(on: Producer, error: unknown): Promise<never> {
  await on.abort().catch(logAbort);
  throw error;
}

// `never` in the helper's type is true: after it nothing runs, and the commit is out of the failure's reach.
export async function recordWithHelper(values: Value[]) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'values', messages: values.map(toMessage) });
  } catch (error) {
    await rollBack(tx, error);
  }
  await tx.commit();
}

// The transaction begins with the first value that has changed; `began` says afterwards whether there is one to end.
export async function recordChanged(values: Value[], last: Map<string, number>) {
  let began = false;
  try {
    for (const value of values) {
      if (last.get(value.meter) === value.amount) continue;
      if (!began) await producer.transaction();
      began = true;
      await producer.send({ topic: 'values', messages: [toMessage(value)] });
    }
  } catch (error) {
    if (began) await producer.abort().catch(logAbort);
    throw error;
  }
  if (began) await producer.commit();
}

// A tagged union is the state machine: only the 'open' state has something to abort.
export async function recordWithUnion(value: Value) {
  let state: { kind: 'idle' } | { kind: 'open'; tx: Producer } | { kind: 'ending' } = { kind: 'idle' };
  try {
    const tx = await producer.transaction();
    state = { kind: 'open', tx };
    await tx.send({ topic: 'values', messages: [toMessage(value)] });
    state = { kind: 'ending' };
    await tx.commit();
  } catch (error) {
    if (state.kind === 'open') await state.tx.abort().catch(logAbort);
    throw error;
  }
}

// The number of steps that are done is compared with the number of all steps; equal means the commit was tried.
export async function recordInSteps(value: Value) {
  const topics = ['values', 'bills', 'audits'];
  let done = 0;
  await producer.transaction();
  try {
    while (done < topics.length) {
      await producer.send({ topic: topics[done], messages: [toMessage(value)] });
      done++;
    }
    await producer.commit();
  } catch (error) {
    if (done !== topics.length) await producer.abort().catch(logAbort);
    throw error;
  }
}

// The undo functions lie on a stack that is emptied before the commit and run backwards after a failure.
export async function recordWithUndo(value: Value, reserve: (value: Value) => Promise<() => Promise<void>>) {
  const undo: (() => Promise<void>)[] = [];
  try {
    undo.push(await reserve(value));
    await producer.transaction();
    undo.push(() => producer.abort());
    await producer.send({ topic: 'values', messages: [toMessage(value)] });
    undo.length = 0;
    await producer.commit();
  } catch (error) {
    for (const step of undo.toReversed()) await step().catch(logAbort);
    throw error;
  }
}

// The class counts its open transactions in a private field and never lets the count outlive the method.
export class Recorder {
  #open = 0;

  get idle() {
    return this.#open === 0;
  }

  async record(...values: Value[]) {
    await producer.transaction();
    this.#open += 1;
    try {
      await producer.send({ topic: 'values', messages: values.map(toMessage) });
    } catch (error) {
      await producer.abort().catch(logAbort);
      throw error;
    } finally {
      this.#open -= 1;
    }
    await producer.commit();
  }
}

// The scope remembers the end it was given; disposing aborts only one that was given none.
export async function recordInScope(values: Value[]) {
  let end: 'commit' | undefined;
  await producer.transaction();
  await using scope = {
    [Symbol.asyncDispose]: async () => {
      if (end === undefined) await producer.abort();
    },
  };
  for (const value of values) await producer.send({ topic: 'values', messages: [toMessage(value)] });
  end = 'commit';
  await producer.commit();
}

// The options have defaults, and the one for `publish` decides between two complete ways through the function.
export async function recordWithOptions(value: Value, { publish = true, topic = 'values' } = {}) {
  if (!publish) return null;
  const message = toMessage(value);
  await producer.transaction();
  const [metadata] = await producer.send({ topic, messages: [message] }).catch((error) => rollBack(producer, error));
  await producer.commit();
  return metadata?.partition ?? null;
}

// The first error is kept with ??=, the rest of the values is left out, and the error is thrown after the abort.
export async function recordUntilError(values: Value[]) {
  let first: Error | undefined;
  const tx = await producer.transaction();
  for (const value of values) {
    if (first) break;
    await tx.send({ topic: 'values', messages: [toMessage(value)] }).catch((error: Error) => {
      first ??= error;
    });
  }
  if (first) return rollBack(tx, first);
  return tx.commit();
}

// A failed commit closes the producer at once; the flag in the error tells the caller that the outcome is unknown.
export async function recordOrClose(value: Value) {
  const own = kafka.producer({ kafkaJS: { transactionalId: 'meter-single' } });
  let inDoubt = false;
  try {
    await own.connect();
    await own.transaction();
    await own.send({ topic: 'values', messages: [toMessage(value)] });
    inDoubt = true;
    await own.commit();
  } catch (cause) {
    throw Object.assign(new Error(`meter ${value.meter}`, { cause }), { inDoubt });
  } finally {
    await own.disconnect().catch(logAbort);
  }
}
