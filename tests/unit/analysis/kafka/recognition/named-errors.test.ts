import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.ts';

const said = (code: string): unknown[] =>
  messagesOf(code, 'program.js').map(({ messageId, message }) => [messageId, message]);
const idsOf = (code: string): unknown[] => messagesOf(code, 'program.js').map(({ messageId }) => messageId);

describe('a producer of unknown origin', () => {
  const WORK =
    'await producer.beginTransaction(); await producer.send(record); await producer.commitTransaction();';
  const exported = (body: string): string => `export async function publish(producer, record) { ${body} }`;

  it('whose handler lists errors is told that it ignores unknown ones', () => {
    const handler = "if (error.name === 'TransactionAbortableException') await producer.abortTransaction();";

    expect(said(exported(`try { ${WORK} } catch (error) { ${handler} }`))).toEqual([
      [
        'noDefault',
        "This handler has no default branch, so it ignores unknown errors from `commitTransaction()` (line 1), which leave the producer unusable. Rethrow every error. Abort only after TransactionAbortableException, a send's timeout or an error of your own. After any other error, or a failed abort, exit the process, or replace the producer in the code that creates it.",
      ],
    ]);
  });

  it('is recognised by a time-out that leads to a second send', () => {
    const body = (name: string): string => `const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) { if (error.name !== '${name}') throw error; await tx.send(record); }
      await tx.commit();`;

    expect(idsOf(exported(body('TimeoutException')))).toContain('handler');
    expect(idsOf(exported(body('TimeoutError')))).toEqual([]);
  });

  it('is not taken from a database session whose handler names another exception', () => {
    expect(
      said(
        exported(
          "try { await producer.commitTransaction(); } catch (error) { if (error.name === 'LockException') console.warn(error); }",
        ),
      ),
    ).toEqual([]);
  });

  it('loses its error to a status that `finally` returns', () => {
    expect(idsOf(exported(`let ok = false; try { ${WORK} ok = true; } finally { return { ok }; }`))).toEqual([
      'swallowed',
    ]);
  });
});
