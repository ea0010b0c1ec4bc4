import { describe, expect, it } from 'vitest';
import { lintedAndMapped, mapOf } from '../../../harness/map/map-of.ts';

/** The verdict on an abortable error of `send`, for a handler inside the given loop. */
function verdictOf(
  handler: string,
  loop = 'for (const messages of batches)',
  isDone = 'batches.length === 1',
): string | undefined {
  const code = `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 't' } });
    export const status = {};
    export async function publish(batches, messages) {
      ${loop} {
        const tx = await producer.transaction();
        try {
          await tx.send({ topic: 't', messages });
        } catch (error) {
          await tx.abort();
          ${handler}
        }
        await tx.commit();
        if (${isDone}) return;
      }
      ${loop.includes('attempt') ? "throw new Error('gave up');" : ''}
    }`;
  return mapOf(code, 'publish.js')
    .tables[0]?.operations.find(({ operation }) => operation === 'send')
    ?.cells.find(({ category }) => category === 'producer-abortable')?.verdict;
}

describe('a failed send that is aborted', () => {
  it.each([
    ['returns', 'return;'],
    ['only logs', 'console.error(error); return;'],
    ['goes on with the next batch', 'continue;'],
    ['closes the producer and returns', 'await producer.disconnect(); return;'],
    ['only stores the error', 'status.failure = error; return;'],
  ])('is reported by `no-ignored-failure` if the handler %s', (_, handler) => {
    expect(verdictOf(handler)).toBe('wrong');
  });

  it.each([
    ['calls unknown code without the error', 'batches.onFailure(); return;'],
    ['rethrows depending on unknown code', 'if (batches.isHarmless(error.code)) return; throw error;'],
    ['only resets a flag', 'status.isBusy = false; return;'],
  ])('is open if the handler %s', (_, handler) => {
    expect(verdictOf(handler)).toBe('open');
  });

  it('is handled if the handler sets an exit code', () => {
    expect(verdictOf('process.exitCode = 1; return;')).toBe('right');
  });

  it('is handled if the handler stores the error, and returns a status', () => {
    expect(verdictOf('status.failure = error; return false;')).toBe('right');
  });

  it('is handled if the handler rethrows', () => {
    expect(verdictOf('throw error;')).toBe('right');
  });

  it('is handled if the handler passes the error to unknown code', () => {
    expect(verdictOf('batches.onFailure(error); return;')).toBe('right');
  });

  it('is handled if the same records are retried', () => {
    expect(verdictOf('continue;', 'for (let attempt = 0; attempt < 3; attempt++)', 'true')).toBe('right');
  });

  it('is open if the loop sends the same records after a success too', () => {
    expect(verdictOf('continue;', 'for (let attempt = 0; attempt < 3; attempt++)')).toBe('open');
  });
});

it('follows a handler that names a transaction which is out of scope', () => {
  const { tables, complete } = mapOf(
    `import { Kafka } from 'kafkajs';
    const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });
    export async function publish(record) {
      try {
        const tx = await producer.transaction();
        await tx.send(record);
        await tx.commit();
      } catch {
        await tx.abort();
      }
    }`,
    'publish.js',
  );

  expect(complete).toBe(true);
  expect(tables[0]?.operations[1]?.cells[0]).toMatchObject({
    verdict: 'wrong',
    handling: [{ ways: [[{ kind: 'replaced' }, { kind: 'left-open' }]] }],
  });
});

it('shows that a client is closed after an error of its producer', () => {
  const { map } = lintedAndMapped(
    `import type { ClientKafka } from '@nestjs/microservices';
    export async function relay(client: ClientKafka) {
      try {
        const transaction = await (await client.connect()).transaction();
        await transaction.commit();
      } catch {
        await client.close();
      }
    }`,
    'relay.ts',
  );
  const steps = map.tables
    .flatMap(({ operations }) => operations)
    .flatMap(({ cells }) => cells.flatMap(({ rows }) => rows.flatMap(({ ways }) => ways.flat())));

  expect(map.complete).toBe(true);
  expect(new Set(steps.map(({ kind }) => kind))).toEqual(new Set(['closes', 'swallowed']));
});
