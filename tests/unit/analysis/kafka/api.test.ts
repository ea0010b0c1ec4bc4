import { describe } from 'vitest';
import { HERE, itTellsApart, transaction, twins } from '../../../harness/twins.ts';

describe("NestJS's ClientKafka", () => {
  const service =
    (caller: string, mark: string) =>
    (recovery: string): string => `
    import { Controller, Post } from '@nestjs/common';
    import { ClientKafka } from '@nestjs/microservices';
    @Controller() export class Orders {
      constructor(private readonly client: ClientKafka) {}
      ${caller}
      private async write(messages) {
        try {
          const producer = await this.client.connect();
          ${mark} ${transaction()}
        } catch (error) { ${recovery} throw error; }
      }
    }`;
  const fallback = `async place(order) { try { await this.write(order); } catch { await this.write([{ value: 'failed' }]); } } ${HERE}`;
  const route = '@Post() async place(order) { await this.write(order); }';

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins(
        'a producer that is disconnected without its client',
        service(fallback, ''),
        'await this.client.producer.disconnect();',
        'await this.client.close();',
      ),
      twins('a route that keeps its producer', service(route, HERE), '', 'await this.client.close();'),
      twins(
        'a connect without a close',
        service(route, HERE),
        'await this.client.connect();',
        'await this.client.close(); await this.client.connect();',
      ),
    ],
    ['no-concurrent-transactions'],
  );
});
