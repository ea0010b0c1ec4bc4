// Calls a program of the docs that publishes, whatever its signature: arguments are supplied by parameter
// name.

import type kafkajs from 'kafkajs';
import type { TestClient, TestProducer } from '../clients/client.ts';
import { loadProgram, type Program } from './program.ts';
import type { Application } from './scenario.ts';

type Entry = (...args: unknown[]) => unknown;

/** Publishes each value as one record. */
type Publish = (...values: string[]) => Promise<void>;

const kafkaFor = (application: Application, client: TestClient): kafkajs.Kafka =>
  new (client.moduleFor(application) as typeof kafkajs).Kafka({ brokers: [application.address] });

/** The `publish` method of a NestJS service, on a real `ClientKafka`. */
async function nestEntry(
  application: Application,
  client: TestClient,
  Service: unknown,
): Promise<[object, Entry]> {
  const { ClientKafka } = await import('@nestjs/microservices');
  const nest = new ClientKafka({ producerOnlyMode: true });
  Object.assign(nest, { createClient: () => kafkaFor(application, client) });
  const service = new (Service as new (client: unknown) => { publish: Entry; onModuleInit: Entry })(nest);
  await service.onModuleInit();
  return [service, service.publish];
}

const parametersOf = (entry: Entry): string[] =>
  (/\((.*?)\)/s.exec(entry.toString())?.[1] ?? '').split(',').flatMap((text) => /\w+/.exec(text) ?? []);

/**
 * Loads a program that exports `publish`, `finish`, `rollBack` or the NestJS service `Orders`. The last two
 * functions get a transaction in which the records have been sent.
 */
export async function startPublisher(
  application: Application,
  client: TestClient,
  program: Program,
): Promise<Publish> {
  const exports = await loadProgram(application, client, program);
  const [receiver, entry] = exports['Orders']
    ? await nestEntry(application, client, exports['Orders'])
    : [undefined, (exports['publish'] ?? exports['finish'] ?? exports['rollBack']) as Entry];
  const parameters = parametersOf(entry);
  // The producers that the harness makes have no serializers.
  const takesBytes = client.profile === 'rdkafka' || parameters.includes('producer');
  const topic = application.scenario.outputTopic;
  let producer: TestProducer | undefined;

  async function call(values: string[]): Promise<void> {
    const messages = values.map((value) => ({ key: 'key', value }));
    const given: Record<string, unknown> = {
      key: 'key',
      value: takesBytes ? Buffer.from(values.join()) : values.join(),
      messages,
      record: { topic, messages },
      records: messages.map((message) => ({ topic, messages: [message] })),
      orders: values.map((value) => ({ id: 'key', toJSON: () => value })),
    };
    if (parameters.includes('kafka')) given['kafka'] = kafkaFor(application, client);
    if (parameters.includes('producer') || parameters.includes('transaction')) {
      producer ??= await client.connect(application, program.code.includes('HighLevelProducer'));
      given['producer'] = producer.native;
      if (entry.name !== 'publish') {
        const transaction = await producer.begin();
        for (const value of values) await transaction.send(value);
        given['transaction'] = transaction.native;
      }
    }
    await new Promise((resolve, reject) => {
      given['done'] = (error?: Error) => {
        if (error) reject(error);
        else resolve(undefined);
      };
      const result = entry.apply(
        receiver,
        parameters.map((name) => given[name]),
      );
      if (!parameters.includes('done')) resolve(result);
    });
  }

  return (...values) => call(values);
}
