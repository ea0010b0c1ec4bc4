import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';

const offerOf = (code: string, rule: RegExp, cwd?: string) => offersOf(code, 'app.ts', rule, cwd)[0];

const KAFKAJS = `import { Kafka, type Producer } from 'kafkajs';
const create = () => new Kafka({ brokers: [] }).producer({ transactionalId: 'a' });`;

it.each([
  ['Pino', `this.logger.info({ error }, 'Failed');`, 'this.logger.error'],
  ['Own', `this.logger.warn('Failed');`, 'this.logger.warn'],
  ['Own', `this.logger.error({ error }, 'Failed');`, 'console.error'],
  ['Own', `this.logger.error('Failed', error);`, 'console.error'],
  ['Own', `this.logger.info('Failed');`, 'console.error'],
  ['Own | undefined', `if (this.logger) this.logger.error('Failed');`, 'console.error'],
])('logs a failed abort with a call that is sure to compile: %s, %s', (type, log, callee) => {
  const code = `${KAFKAJS}
import type { Logger as Pino } from 'pino';
export class Store {
  constructor(private producer: Producer, private logger: ${type}) {}
  async save(record) {
    const tx = await this.producer.transaction();
    try {
      await tx.send(record);
    } catch (error) {
      ${log}
      await tx.abort();
      throw error;
    }
    await tx.commit();
  }
}`;

  expect(offerOf(code, /unguarded-abort/)?.output).toContain(`(abortError: unknown) => ${callee}(`);
});
