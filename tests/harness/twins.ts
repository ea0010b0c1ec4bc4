import { expect, it } from 'vitest';
import { lint } from './lint.ts';

/** Marks a line on which a report must start. */
export const HERE = '/* reported */';

/**
 * A name, a program with a mistake, and a nearly equal program without it. `fails` names the one that the
 * analysis gets wrong.
 */
export type Twins = readonly [
  name: string,
  incorrect: string,
  correct: string,
  fails?: 'incorrect' | 'correct' | undefined,
];

/** Two programs that differ in one piece of text. */
export const twins = (
  name: string,
  program: (piece: string) => string,
  incorrect: string,
  correct: string,
  fails?: Twins[3],
): Twins => [name, program(incorrect), program(correct), fails];

/**
 * Tests that `rule` reports the marked lines of each incorrect program, and that nothing else is reported but
 * by the `ignored` rules.
 */
export function itTellsApart(rule: string, table: readonly Twins[], ignored: readonly string[] = []): void {
  const reportsOn = (code: string): string[] =>
    lint(code, 'program.ts')
      .filter((report) => !ignored.includes(report.rule))
      .map((report) => `${report.line} ${report.rule}`);
  for (const [name, incorrect, correct, fails] of table) {
    it(`reports ${name}`, { fails: fails === 'incorrect' }, () => {
      const marked = incorrect
        .split('\n')
        .flatMap((line, index) => (line.includes(HERE) ? [`${index + 1} ${rule}`] : []));

      expect(marked).not.toEqual([]);
      expect(reportsOn(incorrect)).toEqual(marked);
    });
    it(`accepts the twin of ${name}`, { fails: fails === 'correct' }, () => {
      expect(reportsOn(correct)).toEqual([]);
    });
  }
}

export const KAFKAJS = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });`;

export const ABORT = 'await tx.abort().catch(console.warn);';

/** A correct transaction on `producer` around `work`, with its begin on the first line. */
export const transaction = (
  work = "await tx.send({ topic: 't', messages });",
  producer = 'producer',
): string => `const tx = await ${producer}.transaction();
try { ${work} } catch (failure) { ${ABORT} throw failure; }
await tx.commit();`;
