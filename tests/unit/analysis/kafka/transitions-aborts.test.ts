import { describe, expect, it } from 'vitest';
import { lint, rulesIn } from '../../../harness/lint.ts';

const CREATIONS = {
  confluent: `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const make = () => new KafkaJS.Kafka().producer({ 'transactional.id': 't' });`,
  kafkajs: `import { Kafka } from 'kafkajs';
    const make = () => new Kafka({}).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });`,
};

/** A job that runs again after it has thrown. */
const worker = (client: keyof typeof CREATIONS, handler: string) => `${CREATIONS[client]}
  import { Worker } from 'bullmq';
  let producer = make();
  await producer.connect();
  async function renew() { producer = make(); await producer.connect(); }
  new Worker('orders', async (job) => {
    const tx = await producer.transaction().catch(() => process.exit(1));
    try { await tx.send(job.data); await tx.commit(); } catch (error) { ${handler} }
  });`;

const EXITING = 'await tx.abort().catch(() => process.exit(1));';
const LOGGING = 'await tx.abort().catch(console.error);';

describe("a successful abort with Confluent's client", () => {
  it.each([EXITING, 'await tx.abort().catch(renew);'])('shows that the producer works: %s', (abort) => {
    expect(rulesIn(worker('confluent', `${abort} throw error;`))).toEqual([]);
  });

  it('does not excuse a producer that is kept after a refused abort', () => {
    expect(rulesIn(worker('confluent', `${LOGGING} throw error;`))).toEqual([
      'no-defunct-producer-reuse',
      'no-abort-after-commit',
    ]);
  });

  it.each([
    ['!== KafkaJS.ErrorCodes.ERR_MSG_SIZE_TOO_LARGE', []],
    ['=== KafkaJS.ErrorCodes.ERR__FENCED', ['require-application-recoverable-path']],
  ])('lets a loop go on only after an error that it names: throws if `code %s`', (test, rules) => {
    const code = `import { KafkaJS } from '@confluentinc/kafka-javascript';
      /** @param {KafkaJS.Producer} producer */
      export async function replay(producer, records) {
        for (const record of records) {
          const tx = await producer.transaction();
          try { await tx.send(record); }
          catch (error) {
            await tx.abort().catch(() => { throw error; });
            if (error.code ${test}) throw error;
            continue;
          }
          await tx.commit();
        }
      }`;

    expect(rulesIn(code)).toEqual(rules);
  });

  it.each([
    ['await producer.disconnect();', true],
    ['await producer.disconnect(); await producer.connect();', true],
    ['await renew();', false],
  ])('does not excuse a consumer that answers a refusal with `%s`: %s', (answer, isReported) => {
    const code = `${CREATIONS.confluent}
      let producer = make();
      await producer.connect();
      async function renew() { producer = make(); await producer.connect(); }
      await new KafkaJS.Kafka().consumer({}).run({ async eachMessage({ message }) {
        const tx = await producer.transaction();
        try { await tx.send({ topic: 'out', messages: [message] }); await tx.commit(); }
        catch (error) { try { await tx.abort(); } catch { ${answer} } throw error; }
      } });`;

    expect(rulesIn(code).includes('no-defunct-producer-reuse')).toBe(isReported);
  });

  it('accepts a relay that only aborts, and exits if that fails', () => {
    const code = `${CREATIONS.confluent}
      async function main(producer) {
        await producer.connect();
        for (;;) {
          const row = await outbox.next();
          const tx = await producer.transaction();
          try { await tx.send({ topic: 'rows', messages: [row] }); } catch { await tx.abort(); continue; }
          await tx.commit();
          await outbox.remove(row);
        }
      }
      main(make()).catch(() => process.exit(1));`;

    expect(rulesIn(code)).toEqual([]);
  });

  it.each([
    ['await tx.abort();', true],
    [EXITING, false],
  ])(
    'excuses a list of fatal errors, or the end of a script, only with an exit: `%s`',
    (abort, isReported) => {
      const transaction = (handler: string) => `const tx = await producer.transaction();
      try { await tx.send(record); await tx.commit(); } catch (error) { ${handler} }`;
      const listing = transaction(`if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) throw error; ${abort}`);

      for (const body of [transaction(abort), `for (;;) { const record = await next(); ${listing} }`]) {
        const code = `${CREATIONS.confluent} const producer = make(); await producer.connect(); ${body}`;

        // With the exit the producer works, and what remains is the dropped record.
        expect(lint(code, 'job.js').some(({ message }) => message.includes('unusable'))).toBe(isReported);
      }
    },
  );

  it('reports a script that only aborts and logs, although a refusal would end it', () => {
    const code = `${CREATIONS.confluent}
      const producer = make();
      await producer.connect();
      for (const record of await load()) {
        const tx = await producer.transaction();
        try { await tx.send(record); await tx.commit(); }
        catch (error) { await tx.abort(); console.error(error); }
      }`;

    expect(rulesIn(code)).toContain('require-application-recoverable-path');
  });

  it.each([
    [EXITING, false],
    [`${LOGGING} await renew();`, true],
  ])('shows that the commit has failed, so that a retry after `%s` is a replay: %s', (abort, isReplay) => {
    const retry = `const again = await producer.transaction(); await again.send(job.data); await again.commit();`;

    expect(rulesIn(worker('confluent', `${abort} ${retry}`)).includes('no-replay-after-commit')).toBe(
      isReplay,
    );
  });
});

it("does not show that kafkajs's producer works after a failed send", () => {
  const reports = lint(worker('kafkajs', `${EXITING} throw error;`), 'worker.js');

  // After a failed commit, kafkajs refuses every abort, so the process exits.
  expect(reports).toMatchObject([
    {
      rule: 'no-defunct-producer-reuse',
      message: expect.stringContaining('not enough if `send()`') as string,
    },
  ]);
});

it.each<[keyof typeof CREATIONS, string]>([
  ['confluent', 'error.code === KafkaJS.ErrorCodes.ERR__FENCED'],
  ['kafkajs', "error.type === 'INVALID_PRODUCER_EPOCH'"],
])('finds a handler with %s that lists errors, and only aborts for the rest', (client, isFenced) => {
  const handler = `${LOGGING} if (${isFenced}) await renew(); throw error;`;

  expect(rulesIn(worker(client, handler))).toContain('require-application-recoverable-path');
});

it("names an unknown error after a successful abort with the Java client's API", () => {
  const code = `import { Worker } from 'bullmq';
    import { KafkaProducer } from 'acme-kafka';
    const producer = new KafkaProducer({ 'transactional.id': 't' });
    await producer.initTransactions();
    new Worker('orders', async (job) => {
      await producer.beginTransaction().catch(() => process.exit(1));
      try { await producer.send(job.data); }
      catch (error) { await producer.abortTransaction().catch(() => process.exit(1)); throw error; }
      await producer.commitTransaction().catch(() => process.exit(1));
    });`;

  expect(lint(code, 'worker.js')).toMatchObject([
    { message: expect.stringContaining('left unusable by an unknown error from `send()`') as string },
  ]);
});

it('knows that no transaction is active after a failed begin', () => {
  const code = `${CREATIONS.confluent}
    const producer = make();
    await producer.connect();
    for (const record of await load()) {
      try { await producer.transaction(); await producer.send(record); }
      catch (error) { if (!producer.isActive()) throw error; await producer.abort(); continue; }
      await producer.commit();
    }`;

  // The abort is not refused, so only the skipped record is reported.
  expect(lint(code, 'job.js').map(({ message }) => message)).toEqual([
    expect.stringContaining('so the program goes on as if the records were committed'),
  ]);
});
