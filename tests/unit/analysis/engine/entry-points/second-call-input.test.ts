/* The second call gets the arguments of the first, but they stand for another input. */
import { expect, it } from 'vitest';
import { rulesWithSharedProducer } from '../../../../harness/reports.ts';
import { transaction } from '../../../../harness/twins.ts';

it.each(['JSON.parse(job.data)', 'job.data'])('finds a reuse after a field of %s is deleted', (input) => {
  const code = `import { Worker } from 'bullmq';
    new Worker('payments', async (job) => {
      const payment = ${input};
      const messages = [{ value: payment.card.slice(-4) }];
      delete payment.card;
      ${transaction()}
    });`;

  expect(rulesWithSharedProducer(code)).toEqual(['no-defunct-producer-reuse']);
});
