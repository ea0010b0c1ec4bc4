import { expect, it } from 'vitest';
import { analyse } from '../../src/flow/analysis.js';
import { sourceOf } from '../source-of.js';

/** What some work gives, and the processor time that it takes, in microseconds. */
function timed<Result>(work: () => Result): [Result, number] {
  const start = process.cpuUsage();
  return [work(), process.cpuUsage(start).user];
}

it('analyses a function of 4,000 operations in about the time that it takes to parse it', () => {
  const [source, parsing] = timed(() =>
    sourceOf(`import type { Producer } from 'kafkajs';
      export async function write(producer: Producer) {
        const transaction = await producer.transaction();
        ${"await transaction.send({ topic: 'records', messages: [{ value: 'value' }] });\n".repeat(4_000)}
        await transaction.commit();
      }`),
  );
  const [{ findings }, analysing] = timed(() => analyse(source));

  expect(findings.map(({ kind }) => kind)).toEqual(['left-open']);
  // Work that grows with the square of the operations is far beyond this.
  expect(analysing / parsing).toBeLessThan(4);
});
