import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import kafkajs from 'kafkajs';
import ts from 'typescript';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { FakeProducer, type Failures } from './fake-kafkajs.ts';
import { fixedMistakes } from './fixed-mistakes.ts';

const { KafkaJSNumberOfRetriesExceeded, KafkaJSProtocolError } = kafkajs;

const root = path.join(import.meta.dirname, '../../..');
const source = path.join(root, 'examples/order-service/src');

/** The example as it stands, and after its fixes, both compiled. */
let folder = '';

/**
 * Compiles the files of a folder of the example. They import the clients, which are found from below
 * node_modules.
 */
async function compile(from: string, to: string, outputs: ReadonlyMap<string, string>): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const file of await readdir(from)) {
    const whole = path.join(from, file);
    const text = outputs.get(whole) ?? (await readFile(whole, 'utf8'));
    const { outputText } = ts.transpileModule(text, {
      compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 },
    });
    await writeFile(path.join(to, file.replace(/\.ts$/, '.js')), outputText);
  }
}

beforeAll(async () => {
  folder = await mkdtemp(path.join(root, 'tests/node_modules/.order-service-'));
  await writeFile(path.join(folder, 'package.json'), '{ "type": "module" }');
  const outputs = await fixedMistakes(source);
  await compile(path.join(source, 'mistakes'), path.join(folder, 'before'), new Map());
  await compile(path.join(source, 'mistakes'), path.join(folder, 'after'), outputs);
  await compile(path.join(source, 'correct'), path.join(folder, 'correct'), new Map());
});

afterAll(() => rm(folder, { recursive: true, force: true }));

type Version = 'before' | 'after' | 'correct';
type Make<T> = (deps: Record<string, unknown>) => T;

/** What a factory of the example makes with the fake client. */
async function made<T>(
  version: Version,
  file: string,
  factory: string,
  producer: FakeProducer,
  deps: Record<string, unknown> = {},
): Promise<T> {
  const url = pathToFileURL(path.join(folder, version, `${file}.js`)).href;
  const module = (await import(url)) as Record<string, Make<T>>;
  const make = module[factory];
  if (!make) throw new Error(`${file} has no ${factory}`);
  const log = { info: () => undefined, warn: () => undefined, error: () => undefined };
  return make({ producer, log, groupId: 'orders', ...deps });
}

/** What came of a call: its value, or its error. */
const outcomeOf = (call: Promise<unknown>): Promise<{ value: unknown } | { error: unknown }> =>
  call.then(
    (value) => ({ value }),
    (error: unknown) => ({ error }),
  );

const timeOut = new KafkaJSNumberOfRetriesExceeded(
  new KafkaJSProtocolError({
    name: 'KafkaJSProtocolError',
    type: 'REQUEST_TIMED_OUT',
    code: 7,
    message: '',
  } as never),
  { retryCount: 5, retryTime: 1000 },
);
const fenced = new Error('fenced');
const aborting = new Error('the abort failed');

const payment = { id: 'p1', orderId: 'o1', cents: 100 };
const order = { id: 'o1', customer: 'c1', lines: [{ sku: 's1', quantity: 2 }] };
const payload = { topic: 'orders.paid', partition: 0, message: { key: 'k', value: 'v', offset: '41' } };

// The fixed code logs the abort that these tests make fail.
beforeAll(() => {
  const logging = vi.spyOn(console, 'error').mockReturnValue();
  return () => {
    logging.mockRestore();
  };
});

describe.each(['before', 'after', 'correct'] as const)('the order service, %s the fixes', (version) => {
  const isFixed = version !== 'before';
  // Some mistakes have no fix, or one that these tests do not apply.
  const isCorrect = version === 'correct';

  interface Payments {
    confirm(of: typeof payment): Promise<void>;
    reverse(of: typeof payment): Promise<void>;
  }
  const payments = (producer: FakeProducer): Promise<Payments> =>
    made<Payments>(version, 'confirm-payment', 'createPayments', producer);

  it('confirms a payment in one transaction', async () => {
    const producer = new FakeProducer();
    await (await payments(producer)).confirm(payment);

    expect(producer.calls).toEqual(['begin', 'send payments.confirmed', 'send orders.paid', 'commit']);
  });

  it('lets the error of a commit reach the caller, and aborts nothing after it', async () => {
    const producer = new FakeProducer({ commit: [timeOut] });
    const outcome = await outcomeOf((await payments(producer)).confirm(payment));

    expect(producer.calls.filter((call) => call === 'commit')).toHaveLength(1);
    expect(producer.calls.includes('abort too late')).toBe(!isFixed);
    if (isFixed) expect(outcome).toEqual({ error: timeOut });
    else expect(outcome).not.toEqual({ error: timeOut });
  });

  it('aborts after a failed send, once, and throws its error', async () => {
    const producer = new FakeProducer({ send: [undefined, fenced] });
    const outcome = await outcomeOf((await payments(producer)).confirm(payment));

    expect(producer.calls).toEqual(['begin', 'send payments.confirmed', 'send orders.paid', 'abort']);
    expect(outcome).toEqual({ error: fenced });
  });

  it('keeps the reason for an abort that fails', async () => {
    const producer = new FakeProducer({ send: [fenced], abort: [aborting] });
    const outcome = await outcomeOf((await payments(producer)).reverse(payment));

    expect(outcome).toHaveProperty('error');
    const { error } = outcome as { error: Error & { errors?: unknown } };
    // The corrected example throws both errors, and the fix logs that of the abort.
    expect(error.errors ?? [error]).toContain(isFixed ? fenced : aborting);
  });

  type PlaceOrder = (of: typeof order) => Promise<{ status: number }>;
  const placeOrder = (producer: FakeProducer): Promise<PlaceOrder> =>
    made<PlaceOrder>(version, 'place-order', 'createPlaceOrder', producer, {
      stock: { covers: () => Promise.resolve(true) },
    });

  it('places an order', async () => {
    const producer = new FakeProducer();

    expect(await (await placeOrder(producer))(order)).toEqual({ status: 201 });
    expect(producer.calls).toEqual(['begin', 'send orders.placed', 'commit']);
  });

  it('sends an order once, and aborts when the send times out', async () => {
    const producer = new FakeProducer({ send: [timeOut] });
    const outcome = await outcomeOf((await placeOrder(producer))(order));

    if (isCorrect) {
      expect(producer.calls).toEqual(['begin', 'send orders.placed', 'abort']);
      expect(outcome).toEqual({ error: timeOut });
    } else {
      expect(producer.calls).toEqual(['begin', 'send orders.placed', 'send orders.placed', 'commit']);
    }
  });

  it('aborts an order that cannot be sent at all', async () => {
    const producer = new FakeProducer({ send: [fenced] });
    const outcome = await outcomeOf((await placeOrder(producer))(order));

    expect(producer.calls).toEqual(['begin', 'send orders.placed', 'abort']);
    expect(outcome).toEqual({ error: fenced });
  });

  it('adds no rejection to the relay, which a timer calls', async () => {
    if (version === 'correct') return;
    const marked: unknown[] = [];
    const relay = async (failures: Failures): Promise<unknown> => {
      const call = await made<() => Promise<void>>(
        version,
        'outbox-relay',
        'createOutboxRelay',
        new FakeProducer(failures),
        {
          outbox: {
            unsent: () => Promise.resolve([{ id: 1, topic: 'a', key: 'k', payload: 'v' }]),
            markSent: (ids: unknown) => Promise.resolve(marked.push(ids)),
          },
        },
      );
      return outcomeOf(call());
    };

    expect(await relay({ send: [fenced] })).toEqual({ value: undefined });
    expect(marked).toEqual([]);
    expect(await relay({})).toEqual({ value: undefined });
    expect(marked).toEqual([[1]]);
  });

  interface StockKeeper {
    reserve(of: typeof payload): Promise<void>;
  }
  const stockKeeper = (producer: FakeProducer): Promise<StockKeeper> =>
    made<StockKeeper>(version, 'reserve-stock', 'createStockKeeper', producer, {
      consumer: { commitOffsets: () => Promise.resolve() },
    });

  it('commits the position after the record that was read', async () => {
    const producer = new FakeProducer();
    await (await stockKeeper(producer)).reserve(payload);

    expect(producer.offsets).toEqual([isFixed ? '42' : '41']);
    expect(producer.calls.at(-1)).toBe('commit');
  });

  it('commits no position without its reservation', async () => {
    const producer = new FakeProducer({ send: [fenced] });
    const outcome = await outcomeOf((await stockKeeper(producer)).reserve(payload));

    expect(producer.calls.includes('commit')).toBe(!isCorrect);
    expect(producer.calls.includes('abort')).toBe(isCorrect);
    expect(outcome).toEqual(isCorrect ? { error: fenced } : { value: undefined });
  });

  /** Delivers one record to a consumer of ship-order.ts. */
  async function ship(start: string, producer: FakeProducer): Promise<unknown> {
    const consumer = {
      run: ({ eachMessage }: { eachMessage: (of: typeof payload) => Promise<void> }) => eachMessage(payload),
    };
    const exit = vi.spyOn(process, 'exit').mockImplementation((code) => {
      throw new Error(`exit ${String(code)}`);
    });
    const outcome = await outcomeOf(made(version, 'ship-order', start, producer, { consumer }));
    exit.mockRestore();
    return outcome;
  }

  it('requests a shipment once when the send times out', async () => {
    const producer = new FakeProducer({ send: [timeOut] });

    expect(await ship('requestShipments', producer)).toEqual(
      isCorrect ? { error: new Error('exit 1') } : { value: undefined },
    );
    expect(producer.calls.filter((call) => /^send(?!Offsets)/.test(call))).toHaveLength(isCorrect ? 1 : 2);
  });

  it('does not move past a dispatch that was not announced', async () => {
    const outcome = await ship('announceDispatches', new FakeProducer({ send: [fenced] }));

    expect(outcome).toEqual(isCorrect ? { error: new Error('exit 1') } : { value: undefined });
  });
});
