/* A wrapper with the Java client's API around Apache's own producer, which runs in ProducerBridge.java. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Operation } from '../../../src/taxonomy/index.js';
import { kafkaClassPath } from '../harness/kafka-jars.js';
import type { Application } from '../harness/scenario.js';

export interface JavaOptions {
  /** Settings of the producer, such as `max.block.ms=4000`. */
  readonly settings?: readonly string[];
  /** `send()` resolves before the broker answers, so its failure shows in a later call. */
  readonly sendsWithoutWaiting?: boolean;
}

/** @param classes - The class of an exception, followed by those of its causes. */
function errorOf([name, ...causes]: readonly string[]): Error | undefined {
  if (name === undefined) return undefined;
  return Object.assign(new Error(name, { cause: errorOf(causes) }), { name });
}

/** One Java process for any number of producers. */
export class JavaBridge {
  private readonly java = spawn(
    'java',
    [
      '-XX:TieredStopAtLevel=1',
      '-XX:+UseSerialGC',
      '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
      '-cp',
      kafkaClassPath(),
      path.join(import.meta.dirname, '../ProducerBridge.java'),
    ],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  private readonly exited = once(this.java, 'exit');
  /** The pending call of each producer. */
  private readonly pending = new Map<string, (error: Error | undefined) => void>();
  private producerCount = 0;

  constructor() {
    createInterface(this.java.stdout).on('line', (line) => {
      const [producer = '', ...classes] = line.split(' ');
      this.pending.get(producer)?.(errorOf(classes));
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
  ): Promise<object> {
    const producer = String(this.producerCount++);
    const id = scenario.name('orders-0');
    scenario.transactionalIds.add(id);
    await this.request(producer, [
      'create',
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
      send: (value: string) => call('send', [sendMethod, scenario.outputTopic, value]),
      commitTransaction: () => scenario.reach('before commit').then(() => call('commit')),
      abortTransaction: () => call('abort'),
      close: () => call('close'),
    };
  }

  private async request(producer: string, words: readonly string[]): Promise<void> {
    const answered = new Promise<Error | undefined>((resolve) => this.pending.set(producer, resolve));
    this.java.stdin.write(`${producer} ${words.join(' ')}\n`);
    const error = await Promise.race([answered, this.exited.then(() => new Error('Java has exited'))]);
    if (error) throw error;
  }
}
