import { describe } from 'vitest';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../../harness/twins.ts';

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const make = () => new KafkaJS.Kafka().producer({ kafkaJS: { transactionalId: 't' } });`;

const service = (client: string, connect: string, reset: string) => (replace: string) => `${client}
import express from 'express';
class Publisher {
  producer = make();
  isUp = false;
  status = 'down';
  connecting;
  async publish(messages) {
    ${connect}
    try {
      const tx = await this.producer.transaction(); ${HERE}
      await tx.send({ topic: 't', messages });
      await tx.commit();
    } catch (error) {
      ${reset}
      await this.producer.disconnect().catch(console.warn);
      ${replace}
      throw error;
    }
  }
}
const publisher = new Publisher();
express().post('/orders', async (request, response) => response.json(await publisher.publish(request.body)));`;

const FLAG = 'if (!this.isUp) { await this.producer.connect(); this.isUp = true; }';
const STATUS = "if (this.status !== 'up') await this.producer.connect(); this.status = 'up';";
const PROMISE = 'await (this.connecting ??= this.producer.connect());';

describe('connecting the same producer again', () => {
  itTellsApart(
    'no-defunct-producer-reuse',
    Object.entries({
      'a flag': service(KAFKAJS, FLAG, 'this.isUp = false;'),
      'a status': service(KAFKAJS, STATUS, "this.status = 'down';"),
      'a cached promise': service(KAFKAJS, PROMISE, 'this.connecting = undefined;'),
      "a flag, with Confluent's client": service(CONFLUENT, FLAG, 'this.isUp = false;'),
    }).map(([name, program]) => twins(`a reconnect behind ${name}`, program, '', 'this.producer = make();')),
    ['no-concurrent-transactions'],
  );
});
