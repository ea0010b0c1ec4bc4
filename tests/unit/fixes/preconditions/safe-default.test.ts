import { describe, expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';

it('leaves a default that throws into an outer catch to the editor', () => {
  const code = `export async function finish(producer) {
  try {
    try {
      await producer.commitTransaction();
    } catch (error) {
      if (error.name === 'TransactionAbortableException') {
        await producer.abortTransaction();
      } else if (error.name === 'ProducerFencedException') {
        await producer.close();
        throw error;
      }
    }
  } catch {
    process.exit(1);
  }
}`;

  expect(offersOf(code, 'orders.js', /recoverable-path/).map(({ summary }) => summary)).toEqual([
    'editor: Use the branch for application-recoverable errors as the default. Check what the outer `catch` does with the errors that now reach it.',
  ]);
});

const offerOf = (code: string, rule: RegExp, cwd?: string) => offersOf(code, 'app.ts', rule, cwd)[0];
const tierOf = (code: string, rule: RegExp) => offerOf(code, rule)?.summary.split(':')[0];
const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`;

describe('adding the default', () => {
  const FUNCTION = `(producer, record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
    await producer.commitTransaction();
  } catch (error) {
    if (error.name === 'TransactionAbortableException') {
      await producer.abortTransaction();
    } else if (error.name === 'ProducerFencedException') {
      await producer.close();
      throw error;
    }
  }
}`;

  it.each([
    ['async function save…', 'autofix'],
    ['const save = async function …', 'autofix'],
    ['export async function save…', 'unsafe'],
    ['export default async function …', 'unsafe'],
    ['async function save…\nexport { save };', 'unsafe'],
    ['async function save…\nexport default save;', 'unsafe'],
    ['exports.save = async function …', 'unsafe'],
    ['async function save…\nmodule.exports = { save };', 'unsafe'],
    ['export class Store { async save… }', 'unsafe'],
    ['export class Store { private async save… run(name, job) { return this[name](job); } }', 'unsafe'],
    ['export class Store extends Worker { async save… }', 'editor'],
    ['export class Store { @Cron() async save… }', 'editor'],
    ['export class Store { async save… }\nregister(new Store());', 'editor'],
    ['register({ async save… });', 'editor'],
    ['socket.onmessage = async function …', 'editor'],
    [`queue.on('job', async function save…);`, 'none'],
    ['async function save…\nexports.job = schedule(save);', 'none'],
  ])('is an autofix only if nothing can call the function: %s', (frame, tier) => {
    expect(tierOf(frame.replace('…', FUNCTION), /recoverable-path/)).toBe(tier);
  });

  it.each([
    ['console.warn(error);', /^unsafe/],
    ['console.warn(error); waiting.push(producer);', /^editor: .* repeats a failed commit/],
    ['console.warn(error); waiting.push(() => producer.commit());', /^editor: .* repeats a failed commit/],
  ])('does not close a producer whose commit may be resumed: %s', (otherwise, summary) => {
    const code = `${CONFLUENT}
export async function save() {
  const waiting = [];
  await producer.transaction();
  try {
    await producer.commit();
  } catch (error) {
    if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) {
      console.error('Fenced');
      await producer.disconnect();
    } else {
      ${otherwise}
    }
  }
  return waiting;
}`;

    expect(offerOf(code, /recoverable-path/)?.summary).toMatch(summary);
  });
});
