import { describe, expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';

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
    'editor: Use the branch for application-recoverable errors as the default.',
  ]);
});

const offerOf = (code: string, rule: RegExp, cwd?: string) => offersOf(code, 'app.ts', rule, cwd)[0];
const tierOf = (code: string, rule: RegExp) => offerOf(code, rule)?.summary.split(':')[0];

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
    ['export async function save…', 'editor'],
    ['export default async function …', 'editor'],
    ['async function save…\nexport { save };', 'editor'],
    ['async function save…\nexport default save;', 'editor'],
    ['exports.save = async function …', 'editor'],
    ['async function save…\nmodule.exports = { save };', 'editor'],
    ['export class Store { async save… }', 'editor'],
    ['export class Store { private async save… run(name, job) { return this[name](job); } }', 'editor'],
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
});
