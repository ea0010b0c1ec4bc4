import { expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.ts';
import { kafkajs } from '../../../../harness/client-preludes.ts';
import { relayed } from '../../../../harness/fix-preludes.ts';

const publishing = (handler: string, called = (code: string) => code): string =>
  called(`
export async function publish(record, response) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    ${handler}
  }
}`);

/** The autofix or first suggestion of each report. */
const offersIn = (code: string, filename = 'program.js') =>
  messagesOf(code, filename).map(({ fix, suggestions: [first] = [] }) => {
    const edit = fix ?? first?.fix;
    const output = edit ? code.slice(0, edit.range[0]) + edit.text + code.slice(edit.range[1]) : code;
    return { desc: fix ? 'autofix' : first?.desc, output };
  });

const GUARD = ".catch((abortError) => console.error('Failed to abort the transaction:', abortError))";
const SWALLOWING = publishing('console.error(error);\n    await tx.abort();');
const MENDED = publishing(`console.error(error);
    if (!tx.isActive()) {
      throw error;
    }
    await tx.abort()${GUARD};
    throw error;`);

/** The program after the suggestions of its reports, the last one first. */
function mended(code: string): string {
  const output = offersIn(code).findLast((offer) => offer.output !== code)?.output;
  return output === undefined ? code : mended(output);
}

it('mends a handler that logs and aborts with the suggestions of its two reports', () => {
  expect(mended(kafkajs(SWALLOWING))).toBe(kafkajs(MENDED));
  expect(offersIn(kafkajs(MENDED))).toEqual([]);
});

it('writes it without semicolons and with CRLF', () => {
  const restyled = (code: string): string => kafkajs(code.replaceAll(';', '').replaceAll('\n', '\r\n'));

  expect(mended(restyled(SWALLOWING))).toBe(restyled(MENDED));
});

it.each([
  [
    'lets a failed commit reach the response',
    'await tx.abort(); response.status(500).end(error.message);',
    `if (tx.isActive()) { await tx.abort()${GUARD}; } response.status(500).end(error.message);`,
  ],
  [
    'keeps a log that stands beside the abort',
    'if (tx) { console.error(error); await tx.abort(); } throw error;',
    `if (tx) { console.error(error); if (tx.isActive()) { await tx.abort()${GUARD}; } } throw error;`,
  ],
  [
    'keeps an else with its if',
    'if (tx) await tx.abort(); else console.error(error); throw error;',
    `if (tx) { if (tx.isActive()) { await tx.abort()${GUARD}; } } else console.error(error); throw error;`,
  ],
  [
    'skips the log of a successful abort too',
    "try { await tx.abort(); console.info('aborted'); } catch {} throw error;",
    "if (tx.isActive()) { try { await tx.abort(); console.info('aborted'); } catch {} } throw error;",
  ],
])('%s', (_, handler, changed) => {
  const program = (text: string): string =>
    kafkajs(publishing(text, relayed))
      .replace('const producer = ', 'const make = () => ')
      .replace('const tx =', 'const producer = make(); await producer.connect(); const tx =');

  expect(offersIn(program(handler)).map(({ output }) => output)).toEqual([program(changed)]);
});

it('offers nothing where the type of the transaction may lack isActive', () => {
  const code = publishing('console.error(error); await tx.abort(); throw error;');
  const [offer] = offersIn(kafkajs(`interface Unit { abort(): Promise<void> }${code}`), 'program.ts');

  expect(offer).toMatchObject({ desc: undefined });
});

it('does not let an abort that is now awaited skip a rollback', () => {
  const program = (abort: string): string =>
    kafkajs(
      publishing(`${abort}; await response.rollback(); return;`).replace(
        /( +await tx.commit.*\n)([^]*)^\}/m,
        '$2$1}',
      ),
    );

  expect(offersIn(program('tx.abort()'))).toEqual([
    {
      desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
      output: program(`await tx.abort()${GUARD}`),
    },
  ]);
});

it.each([
  'record.messages.forEach((message) => console.error(message));',
  "console.error('transaction aborted', error);",
  'await pageOperator(error);',
  'response.failures += 1;',
])('guards only the abort, so that a failed commit reaches %s', (rest) => {
  const [offer] = offersIn(kafkajs(publishing(`await tx.abort(); ${rest} throw error;`)));

  expect(offer?.output).toContain(`if (tx.isActive()) { await tx.abort()${GUARD}; } ${rest} throw error;`);
});

it.each(['await response.rollback();', 'response.pending.push(record);'])(
  'offers nothing if a failed commit must reach a log line, but not %s',
  (rest) => {
    const code = kafkajs(publishing(`await tx.abort(); ${rest} console.error(error); throw error;`));

    expect(offersIn(code)).toEqual([{ desc: undefined, output: code }]);
  },
);

it.each([
  'try { await tx.abort(); } catch { return; } throw error;',
  'await tx.abort().catch(console.warn).finally(() => response.end()); throw error;',
  "await Promise.all([tx.abort(), metrics.increment('failures')]); throw error;",
])('does not skip an abort on which other code depends: %s', (handler) => {
  const reports = messagesOf(kafkajs(publishing(handler)), 'program.js');

  expect(
    reports.filter(({ ruleId }) => ruleId?.endsWith('after-commit')).map(({ suggestions }) => suggestions),
  ).toEqual([undefined]);
});

it('keeps calling a helper that counts the failure before it aborts', () => {
  const helper = "async function undo(tx) { metrics.increment('failures'); await tx.abort(); }";
  const [offer] = offersIn(kafkajs(`${helper}\n${publishing('await undo(tx); throw error;')}`));

  expect(offer?.output).toContain("metrics.increment('failures'); if (tx.isActive())");
});

it('gives each new setting a line where the others have one', () => {
  const code = `import { Producer } from '@platformatic/kafka';
const producer = new Producer({
  transactionalId: 'orders',
  idempotent: true,
});
export const begin = () => producer.beginTransaction();`;

  expect(offersIn(code)[0]?.output).toContain('true,\n  producerId: -1n,\n  producerEpoch: -1,\n}');
});
