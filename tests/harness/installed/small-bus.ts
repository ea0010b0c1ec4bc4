/* A wrapper of one class, written as JavaScript so that each test can dress it as some compiler would. */
import { checked } from '../checked.ts';
import { MANIFEST, type Files } from '../linted-project.ts';
import { projectWith, SEND } from './wrapper.ts';

export const CLIENT = "const kafkajs = require('kafkajs');";

export const busWith = (members = ''): string => `class Bus {
  async run(work) {
    if (!this.producer) {
      this.producer = new kafkajs.Kafka({ brokers: [] }).producer({ transactionalId: 'bus' });
      await this.producer.connect();
    }
    const tx = await this.producer.transaction();
    try {
      await work(tx);
    } catch (error) {
      await tx.abort().catch(console.error);
      throw error;
    }
    await tx.commit();
  }
  async reset() {
    await this.producer?.disconnect().catch(console.error);
    this.producer = undefined;
  }
  ${members}
}`;

export const WORK = `(tx) => ${SEND}`;

export const applicationWith = (body: string, head = 'const bus = new kafka.Bus();'): string =>
  `import * as kafka from '@acme/kafka';
${head}
export async function publish(value) {
  ${body}
}`;

/**
 * The reports of `check`, as rules with their lines, and the parts of the package that its notes name as
 * unread.
 */
export async function outcomeOf(wrapper: Files, application: string): Promise<string[]> {
  const files = { 'package.json': JSON.stringify(MANIFEST), ...wrapper };
  const { reports, notes } = await checked(projectWith(files, { 'app.ts': application }).root);
  return [
    // The applications only log their errors, since the subject is the producer and not the records.
    ...reports.flatMap(({ rule, line }) => (rule === 'no-ignored-failure' ? [] : `${rule}:${line}`)),
    ...notes
      .filter(({ reason }) => reason === 'unreadable-package')
      .map(({ message }) => `unread ${/at `(.*?)`/.exec(message)?.[1] ?? ''}`),
  ];
}
