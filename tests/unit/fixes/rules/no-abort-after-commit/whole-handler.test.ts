import { expect, it } from 'vitest';
import { describedMessagesOf } from '../../../../harness/whole-descriptions.js';
import { confluent, kafkajs } from '../../../../harness/client-preludes.js';
import { relayed, supervised } from '../../../../harness/fix-preludes.js';

const publishing = (handler: string, called = supervised): string =>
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
  describedMessagesOf(code, filename).map(({ fix, suggestions: [first] = [] }) => {
    const edit = fix ?? first?.fix;
    const output = edit ? code.slice(0, edit.range[0]) + edit.text + code.slice(edit.range[1]) : code;
    return { desc: fix ? 'autofix' : first?.desc, output };
  });

const GUARD = ".catch((abortError) => console.error('Failed to abort the transaction:', abortError))";
const SWALLOWING = publishing('console.error(error);\n    await tx.abort();');
const MENDED = publishing(`console.error(error);
    if (tx.isActive()) {
      await tx.abort()${GUARD};
    }
    throw error;`);

it('makes one change for both reports of a handler that logs and aborts', () => {
  const offer = { desc: 'Abort only if `tx.isActive()`, and rethrow `error`.', output: kafkajs(MENDED) };

  expect(offersIn(kafkajs(SWALLOWING))).toEqual([offer, offer]);
  expect(offersIn(offer.output)).toEqual([]);
});

it('writes it without semicolons and with CRLF', () => {
  const restyled = (code: string): string => kafkajs(code.replaceAll(';', '').replaceAll('\n', '\r\n'));

  expect(offersIn(restyled(SWALLOWING))[0]?.output).toBe(restyled(MENDED));
});

it('also resumes the commit with a client that can', () => {
  const [first, second] = offersIn(confluent(publishing('await tx.abort();', relayed)));

  expect(first?.desc).toBe(
    'Commit again after a timeout, do not abort a commit that has timed out, and rethrow `error`. A broken producer must still be recreated.',
  );
  expect(second).toEqual(first);
  expect(offersIn(first?.output ?? '')).toEqual([]);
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

it('uses a flag where the type of the transaction may lack isActive', () => {
  const code = publishing('console.error(error); await tx.abort(); throw error;');
  const [offer] = offersIn(kafkajs(`interface Unit { abort(): Promise<void> }${code}`), 'program.ts');

  expect(offer?.output).toContain('if (canAbort) { await tx.abort().catch(');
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
      desc: 'Add `await`. Other code can then run during the wait: check that records which it adds are not dropped or sent twice.',
      output: program(`await tx.abort()${GUARD}`),
    },
  ]);
});

it('only suggests a change after which a failed commit throws another error, which a caller may retry', () => {
  const [offer] = offersIn(
    kafkajs(publishing("await tx.abort(); throw new Error('Try again', { cause: error });")),
  );

  expect(offer?.desc).toBe('Abort only if `tx.isActive()`. A failure of the abort is then only logged.');
});

it.each([
  ['record.messages.forEach((message) => console.error(message));', /^Abort only if [^ ]+ A failure/],
  ["console.error('transaction aborted', error);", /still announce an abort/],
  ['await pageOperator(error);', /now also runs after a failed commit/],
  ['response.failures += 1;', /now also runs after a failed commit/],
])('guards only the abort, so that a failed commit reaches %s', (rest, description) => {
  const [offer] = offersIn(kafkajs(publishing(`await tx.abort(); ${rest} throw error;`)));

  expect(offer?.desc).toMatch(description);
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
  "try { await tx.abort(); } catch { return 'unknown'; } return 'not sent';",
  'await tx.abort().catch(console.warn).finally(() => response.end()); throw error;',
  "await Promise.all([tx.abort(), metrics.increment('failures')]); throw error;",
])('does not skip an abort on which other code depends: %s', (handler) => {
  const reports = describedMessagesOf(kafkajs(publishing(handler, (code) => code)), 'program.js');

  expect(
    reports.filter(({ ruleId }) => ruleId?.endsWith('after-commit')).map(({ suggestions }) => suggestions),
  ).toEqual([undefined]);
});

it('keeps calling a helper that counts the failure before it aborts', () => {
  const helper = "async function undo(tx) { metrics.increment('failures'); await tx.abort(); }";
  const [offer] = offersIn(kafkajs(`${helper}\n${publishing('await undo(tx); throw error;')}`));

  expect(offer?.output).toContain("metrics.increment('failures'); if (tx.isActive())");
});

it('asks for a check if a failed commit then returns a result without its error', () => {
  const [offer] = offersIn(kafkajs(publishing('await tx.abort(); return false;', (code) => code)));

  expect(offer?.desc).toContain('now also runs after a failed commit');
});

it('says that a failed commit no longer reaches the alert for a failed abort', () => {
  const handler = "await tx.abort().catch(() => metrics.increment('pages')); throw error;";

  expect(offersIn(kafkajs(publishing(handler, (code) => code)))[0]?.desc).toContain('metric or alert');
});

it('gives each new setting a line where the others have one', () => {
  const code = kafkajs(MENDED).replace(/\{ transactionalId.*?\}/, "{\n  transactionalId: 'orders',\n}");

  expect(offersIn(code)[0]?.output).toContain("'orders',\n  idempotent: true,\n  maxInFlightRequests: 1,\n}");
});

it('does not take `send()` for a response by its name alone', () => {
  const descriptionWith = (call: string): string | undefined =>
    offersIn(kafkajs(publishing(`await tx.abort(); ${call}; throw error;`)))[0]?.desc;

  expect(descriptionWith('response.send(record)')).toContain('check that nothing then resends');
  expect(descriptionWith('response.status(500).send(record)')).not.toContain(
    'check that nothing then resends',
  );
});
