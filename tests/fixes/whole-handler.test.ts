import { expect, it } from 'vitest';
import { messagesOf } from '../lint.js';
import { confluent, kafkajs } from '../rules/clients.js';
import { supervised } from './preludes.js';

const publishing = (handler: string): string => `
export async function publish(record, response) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    ${handler}
  }
}`;

/** The autofix or first suggestion of each report. */
const offersIn = (code: string, filename = 'program.js') =>
  messagesOf(code, filename).map(({ fix, suggestions: [first] = [] }) => {
    const edit = fix ?? first?.fix;
    const output = edit ? code.slice(0, edit.range[0]) + edit.text + code.slice(edit.range[1]) : code;
    return { desc: fix ? 'autofix' : first?.desc, output };
  });

const REMAINING = 'A broken producer must still be recreated.';
const SWALLOWING = publishing('console.error(error);\n    await tx.abort();');
const MENDED = publishing(`console.error(error);
    if (tx.isActive()) {
      await tx.abort().catch((abortError) => {
        throw new AggregateError([error, abortError], 'the transaction was not aborted');
      });
    }
    throw error;`);

it('suggests one change for both reports of a handler that logs and aborts', () => {
  const offer = {
    desc: `Abort only if \`tx.isActive()\`, and rethrow \`error\`. ${REMAINING}`,
    output: kafkajs(MENDED),
  };

  expect(offersIn(kafkajs(SWALLOWING))).toEqual([offer, offer]);
  expect(offersIn(offer.output)).toEqual([]);
});

it('applies it where every caller handles the rejection', () => {
  const offer = { desc: 'autofix', output: supervised(kafkajs(MENDED)) };

  expect(offersIn(supervised(kafkajs(SWALLOWING)))).toEqual([offer, offer]);
});

it('writes it without semicolons and with CRLF', () => {
  const restyled = (code: string): string => kafkajs(code.replaceAll(';', '').replaceAll('\n', '\r\n'));

  expect(offersIn(restyled(SWALLOWING))[0]?.output).toBe(restyled(MENDED));
});

it('also resumes the commit with a client that can', () => {
  const [first, second] = offersIn(confluent(SWALLOWING));

  expect(first?.desc).toBe(
    `Repeat a commit that times out, abort only a commit that is refused, and rethrow \`error\`. ${REMAINING}`,
  );
  expect(second).toEqual(first);
  expect(offersIn(first?.output ?? '')).toEqual([]);
});

it.each([
  [
    'lets a failed commit reach the response',
    'await tx.abort(); response.status(500).end(error.message);',
    'if (tx.isActive()) await tx.abort(); response.status(500).end(error.message);',
  ],
  [
    'keeps a log that stands beside the abort',
    'if (tx) { console.error(error); await tx.abort(); } throw error;',
    'if (tx) { console.error(error); if (tx.isActive()) await tx.abort(); } throw error;',
  ],
  [
    'keeps an else with its if',
    'if (tx) await tx.abort(); else console.error(error); throw error;',
    'if (tx) { if (tx.isActive()) await tx.abort(); } else console.error(error); throw error;',
  ],
  [
    'skips the log of a successful abort too',
    "try { await tx.abort(); console.info('aborted'); } catch {} throw error;",
    "if (tx.isActive()) try { await tx.abort(); console.info('aborted'); } catch {} throw error;",
  ],
])('%s', (_, handler, changed) => {
  expect(offersIn(kafkajs(publishing(handler))).map(({ output }) => output)).toEqual([
    kafkajs(publishing(changed)),
  ]);
});

it('uses a flag where the type of the transaction may lack isActive', () => {
  const code = publishing('console.error(error); await tx.abort(); throw error;');
  const [offer] = offersIn(kafkajs(`interface Unit { abort(): Promise<void> }${code}`), 'program.ts');

  expect(offer?.output).toContain('if (canAbort) await tx.abort();');
});

it('does not let an abort that is now awaited skip a rollback', () => {
  const program = (abort: string): string =>
    kafkajs(
      publishing(`${abort}; await response.rollback(); return;`).replace(
        /( +await tx.commit.*\n)([^]*)\}/,
        '$2$1}',
      ),
    );

  expect(offersIn(program('tx.abort()'))).toEqual([
    { desc: 'Add `await`.', output: program('await tx.abort().catch(console.error)') },
  ]);
});

it('only suggests a change after which a failed commit throws another error, which a caller may retry', () => {
  const [offer] = offersIn(
    kafkajs(publishing("await tx.abort(); throw new Error('Try again', { cause: error });")),
  );

  expect(offer?.desc).toBe(`Abort only if \`tx.isActive()\`. ${REMAINING}`);
});

it('gives each new setting a line where the others have one', () => {
  const code = kafkajs(MENDED).replace(/\{ transactionalId.*?\}/, "{\n  transactionalId: 'orders',\n}");

  expect(offersIn(code)[0]?.output).toContain("'orders',\n  idempotent: true,\n  maxInFlightRequests: 1,\n}");
});
