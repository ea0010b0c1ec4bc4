/* A wrapper with the Java client's API around Apache's own clients, which run in ClientBridge.java. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Operation } from '../../../../src/taxonomy/index.ts';
import type { Input, Position } from '../../../harness/java-recipes.ts';
import { kafkaClassPath } from '../harness/kafka-jars.ts';
import type { Application } from '../harness/scenario.ts';

export interface JavaOptions {
  /** Settings of the producer, such as `max.block.ms=4000`. */
  readonly settings?: readonly string[];
  /** `send()` resolves before the broker answers, so its failure shows in a later call. */
  readonly sendsWithoutWaiting?: boolean;
}

interface JavaProducer {
  readonly initTransactions: () => Promise<void>;
  readonly beginTransaction: () => Promise<void>;
  readonly send: (record: { key?: string | null; value: string }) => Promise<void>;
  readonly sendOffsetsToTransaction: (offsets: Position[], consumer: string) => Promise<void>;
  readonly commitTransaction: () => Promise<void>;
  readonly abortTransaction: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/** @param classes - The class of an exception, followed by those of its causes. */
function errorOf([name, ...causes]: readonly string[]): Error | undefined {
  if (name === undefined) return undefined;
  return Object.assign(new Error(name, { cause: errorOf(causes) }), { name });
}

const positionText = ({ topic, partition, offset }: Position): string => `${topic}:${partition}:${offset}`;

function inputOf(text: string): Input {
  const [topic = '', partition, offset = '', value = ''] = text.split(':');
  return { topic, partition: Number(partition), offset: BigInt(offset), value };
}

/** One Java process for any number of clients. */
export class JavaBridge {
  private readonly java = spawn(
    'java',
    [
      '-XX:TieredStopAtLevel=1',
      '-XX:+UseSerialGC',
      '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
      '-cp',
      kafkaClassPath(),
      path.join(import.meta.dirname, '../ClientBridge.java'),
    ],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  private readonly exited = once(this.java, 'exit');
  /** The pending call of each client. */
  private readonly pending = new Map<string, (answer: string[]) => void>();
  private clientCount = 0;

  constructor() {
    createInterface(this.java.stdout).on('line', (line) => {
      const [client = '', ...answer] = line.split(' ');
      this.pending.get(client)?.(answer);
    });
  }

  async stop(): Promise<void> {
    this.java.stdin.end();
    await this.exited;
  }

  /** A producer that records its calls in the application's scenario, and stops at its breakpoints. */
  async createProducer(
    { address, scenario }: Application,
    { settings = [], sendsWithoutWaiting = false }: JavaOptions,
  ): Promise<JavaProducer> {
    const producer = String(this.clientCount++);
    const id = scenario.name('orders-0');
    scenario.transactionalIds.add(id);
    await this.request(producer, [
      'createProducer',
      `bootstrap.servers=${address}`,
      `transactional.id=${id}`,
      ...settings,
    ]);

    const call = async (operation: Operation, words: readonly string[] = [operation]): Promise<void> => {
      try {
        await this.request(producer, words);
        scenario.record({ operation, failed: false });
      } catch (error) {
        scenario.record({ operation, failed: true, error });
        throw error;
      }
    };
    const sendMethod = sendsWithoutWaiting ? 'sendWithoutWaiting' : 'send';
    return {
      initTransactions: () => call('init'),
      beginTransaction: () => call('begin').then(() => scenario.reach('after begin')),
      send: ({ key, value }) => call('send', [sendMethod, scenario.outputTopic, value, key ?? '']),
      sendOffsetsToTransaction: (offsets, consumer) =>
        call('sendOffsets', ['sendOffsets', consumer, ...offsets.map(positionText)]),
      commitTransaction: () => scenario.reach('before commit').then(() => call('commit')),
      abortTransaction: () => call('abort'),
      close: () => call('close'),
    };
  }

  /** A consumer of `orders` in the group `payments`, with the settings that the recipe asks for. */
  async createConsumer({ address, scenario }: Application): Promise<object> {
    const consumer = String(this.clientCount++);
    const call = (...words: string[]): Promise<string[]> => this.request(consumer, words);
    await call(
      'createConsumer',
      `bootstrap.servers=${address}`,
      `group.id=${scenario.name('payments')}`,
      'enable.auto.commit=false',
      'isolation.level=read_committed',
      'auto.offset.reset=earliest',
      'max.poll.records=2',
    );
    await call('subscribe', scenario.name('orders'));
    return {
      poll: async (timeoutMs: number) => (await call('poll', String(timeoutMs))).map(inputOf),
      // The metadata stays in Java, under the consumer's number.
      groupMetadata: () => call('groupMetadata').then(() => consumer),
      seek: (partition: Omit<Position, 'offset'>, offset: bigint) =>
        call('seek', positionText({ ...partition, offset })),
      close: () => call('closeConsumer'),
    };
  }

  private async request(client: string, words: readonly string[]): Promise<string[]> {
    const answered = new Promise<string[]>((resolve) => this.pending.set(client, resolve));
    this.java.stdin.write(`${client} ${words.join(' ')}\n`);
    const [status, ...results] = await Promise.race([answered, this.exited.then(() => [])]);
    if (status === 'ok') return results;
    throw errorOf(results) ?? new Error('Java has exited');
  }
}
