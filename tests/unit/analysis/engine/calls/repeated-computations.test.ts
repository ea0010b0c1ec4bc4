import { expect, it } from 'vitest';
import { rulesWithSharedProducer } from '../../../../harness/reports.ts';
import { transaction } from '../../../../harness/twins.ts';

it.each([1, 2, 3, 4, 5, 6])('knows that a chain of %i calls gives new rows each time', (length) => {
  const code = `const knex = require('knex')({ connection: process.env.DATABASE });
    async function poll() {
      try {
        const rows = await knex('outbox')${'.where(1)'.repeat(length)};
        if (!rows.length) return;
        const messages = rows.map(({ value }) => ({ value }));
        ${transaction()}
      } catch (error) { console.error(error); }
      setTimeout(poll, 9);
    }
    poll();`;

  expect(rulesWithSharedProducer(code)).toEqual(['require-application-recoverable-path']);
});
