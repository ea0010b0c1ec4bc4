/* A correct publisher that exits after any error, for tests of how its calls are made. */
import { expect, it } from 'vitest';
import { rulesIn } from '../lint.ts';
import { KAFKAJS } from '../twins.ts';

export const EXITING_PUBLISHER = `${KAFKAJS}
const producer = make();
await producer.connect();
async function transact(work) {
  try {
    const tx = await producer.transaction();
    await work(tx);
    await tx.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}
const publish = (record) => transact((tx) => tx.send(record));`;

/** Tests which rules report each piece of code, when `program` puts it in its place. */
export function itReports(
  program: (code: string) => string,
  table: readonly (readonly [code: string, ...rules: string[]])[],
): void {
  it.each(table.map(([code, ...rules]) => ({ code, rules })))('$code gets $rules', ({ code, rules }) => {
    expect(rulesIn(program(code), 'program.ts')).toEqual(rules);
  });
}
