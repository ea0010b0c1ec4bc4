import { expect, it } from 'vitest';
import { reportCount } from '../../../../harness/reports.ts';

it.each([
  ['await', 'await', 1],
  ['await', '', 0],
  ['', 'await', 0],
])('judges a dropped commit beside `%s begin` and `%s abort`', (beforeBegin, beforeAbort, count) => {
  const code = `export class Publisher {
    constructor(private readonly producer) {}
    async begin() { ${beforeBegin} this.producer.beginTransaction(); }
    async commit() { this.producer.commitTransaction(); }
    async abort() { ${beforeAbort} this.producer.abortTransaction(); }
    async publish(record) {
      await this.begin();
      try { await this.producer.send(record); } catch (error) { await this.abort(); throw error; }
      await this.commit();
    }
  }`;

  expect(reportCount('no-floating-transaction-call', code)).toBe(count);
});
