import { describe, expect, it } from 'vitest';
import { firstOfferOf } from '../../../harness/fixes/first-offer.ts';
import { REPLACEABLE_KAFKAJS } from '../../../harness/programs/kafkajs.ts';

describe('the only branch of a handler', () => {
  const ABORT = 'producer.abortTransaction()';
  const TEST = "error.name === 'TransactionAbortableException'";
  const program = (body: string): string => `export async function undo(producer) {\n  ${body}\n}`;

  it.each([
    `try { await ${ABORT}; } catch (error) { if (${TEST}) await ${ABORT}; }`,
    `try { await ${ABORT}; } catch (error) { if (!(${TEST})) return; await ${ABORT}; }`,
    `for (;;) { try { await ${ABORT}; break; } catch (error) { if (!(${TEST})) break; } }`,
    `try { await ${ABORT}; } catch (error) { switch (error.name) { case 'TransactionAbortableException': await ${ABORT}; break; default: break; } }`,
    `await ${ABORT}.catch((error) => { if (${TEST}) return ${ABORT}; });`,
    `await ${ABORT}.catch((error) => (${TEST} ? ${ABORT} : undefined));`,
  ])('goes together with the handler, by a suggestion: %s', (body) => {
    expect(firstOfferOf(program(body), /around-abort/)).toEqual({
      summary: 'editor: Remove the handler so that the error propagates.',
      output: program(`await ${ABORT};`),
    });
  });

  it('goes together with the handler of a send, if it holds a resend that never runs', () => {
    const sending = (body: string): string => `${REPLACEABLE_KAFKAJS}
async function write(record) {
  const tx = await producer.transaction();
  try {
    ${body}
    await tx.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}
export const save = (record) => write(record);`;
    const resend = "catch (error) { if (error.type === 'REQUEST_TIMED_OUT') await tx.send(record); }";

    expect(firstOfferOf(sending(`try { await tx.send(record); } ${resend}`), /send-retry/)).toEqual({
      summary: 'editor: Remove the handler so that the error propagates.',
      output: sending('await tx.send(record);'),
    });
  });

  it('goes alone, by an editor fix, if a rethrow would skip clean-up', () => {
    const body = (handler: string): string =>
      `try { await ${ABORT}; } catch ${handler}\n  await producer.close();`;
    const code = program(body(`(error) { if (${TEST}) await ${ABORT}; }`));

    expect(firstOfferOf(code, /around-abort/)).toEqual({
      summary: 'editor: Remove the check and its branch.',
      output: program(body('{ }')),
    });
  });
});
