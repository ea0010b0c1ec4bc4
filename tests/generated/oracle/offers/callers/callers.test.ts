// Runs a function before and after a fix, with the callers that applications have. A fix that makes the
// function reject harms most of them, so `--fix` must hold back wherever there may be one.

import path from 'node:path';
import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { afterFirstOffer } from '../../../../harness/offered.ts';
import { FAULTS, harmOf, play, type Fault, type Files } from './play.ts';

const CONFIG: Linter.Config[] = [plugin.configs.strict, { languageOptions: { sourceType: 'commonjs' } }];

/** `billing.js` after `--fix`. */
function fixed(files: Files): string {
  const cwd = project({ 'package.json': '{}', ...files });
  const filename = path.join(cwd, 'billing.js');
  return new Linter({ cwd }).verifyAndFix(files['billing.js'] ?? '', CONFIG, { filename }).output;
}

/** A program after the first suggestion of a rule's report, which must have no autofix. */
function suggested(program: string, rule: string): string {
  // The commit's argument rules out a restart, so that a resend gets the suggestion that removes it.
  const code =
    rule === 'send-retry' ? program.replace('commitTransaction()', 'commitTransaction(5000)') : program;
  const report = new Linter().verify(code, CONFIG).find(({ ruleId }) => ruleId?.endsWith(rule));
  const output = afterFirstOffer(code, report);
  if (output === undefined || report?.fix) throw new Error(`No suggestion for ${code}`);
  return output;
}

const BEGIN = 'await producer.beginTransaction();';
const SEND = "await producer.send({ topic: 'invoices', value: JSON.stringify(invoice) });";
const COMMIT = 'await producer.commitTransaction();';
const ABORT = "if (error.name === 'TransactionAbortableException') { await producer.abortTransaction(); }";
const CLOSE = "if (error.name === 'ProducerFencedException') { await producer.close(); throw error; }";

const handling = (handler: string): string =>
  `try { ${BEGIN} ${SEND} ${COMMIT} } catch (error) { ${handler} }`;

const MISTAKES = {
  'a resend': `const record = { topic: 'invoices', value: JSON.stringify(invoice) };
    ${BEGIN}
    try { await producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await producer.send(record);
    }
    ${COMMIT}`,
  'no default': handling(ABORT),
  'a default that logs': handling(`${ABORT} else { console.error(error); }`),
  'a close for one error': `${BEGIN} try { ${SEND} ${COMMIT} } catch (error) { ${ABORT} else ${CLOSE} }`,
};

const billing = (body: string): string =>
  `async function bill(producer, invoice) {\n${body}\n}\nexports.bill = bill;\n`;

const withoutExport = (code: string): string => code.replace('exports.bill = bill;', '');

const HEAD = `const { createProducer } = require('java-style-client');
const hosts = require('hosts');
const create = () => createProducer({ transactionalId: 'billing' });\n`;
const IMPORT = `${HEAD}const { bill } = require('./billing.js');\n`;
const BILL = '(invoice) => bill(create(), invoice)';

/** Each can stand in the function's own file, or in another. */
const CALLERS = {
  'a timer': `hosts.schedule(${BILL});`,
  'a job with options': `new hosts.Job({ onTick: ${BILL} });`,
  'an event property': `hosts.socket.onmessage = ${BILL};`,
  'a consumer that redelivers': `hosts.consume(${BILL});`,
  'a caller that only logs': `const kept = create();\nhosts.consume((invoice) => bill(kept, invoice).catch(console.error));`,
  'a caller that exits': `hosts.consume((invoice) => bill(create(), invoice).catch(() => process.exit(1)));`,
};

async function harmsOf(before: Files, after: Files): Promise<string[]> {
  const harms: string[] = [];
  for (const fault of FAULTS) {
    const found = harmOf(await play(before, fault), await play(after, fault));
    harms.push(...found.map((harm) => `${harm} after ${fault}`));
  }
  return harms;
}

/** Replaces the producer after a failure, and bills again unless the commit has failed. */
const CAREFUL_CALLER = `${IMPORT}let producer = create();
hosts.consume(async (invoice) => {
  try {
    await bill(producer, invoice);
  } catch (error) {
    await producer.close();
    producer = create();
    if (error.method !== 'commitTransaction' && !(error instanceof TypeError)) throw error;
  }
});`;

/** Expects each invoice once. The first one is dropped if it is invalid, or if the handler aborts it. */
async function expectEachOnce(code: string, dropping: readonly Fault[] = []): Promise<void> {
  for (const fault of FAULTS) {
    const isDropped = fault === 'an invoice that cannot be serialised' || dropping.includes(fault);

    expect.soft(await play({ 'billing.js': code, 'main.js': CAREFUL_CALLER }, fault), fault).toEqual({
      committed: isDropped ? [2, 3] : [1, 2, 3],
      isStopped: false,
    });
  }
}

describe.each(Object.entries(MISTAKES))('%s', (mistake, body) => {
  const code = billing(body);

  it.each(Object.entries(CALLERS))('is not made worse by --fix with %s', async (_, caller) => {
    const inOtherFile = { 'billing.js': code, 'main.js': IMPORT + caller };
    const inOwnFile = { 'billing.js': code + HEAD + caller, 'main.js': "require('./billing.js');" };
    const fixedInOwnFile = fixed({ 'billing.js': inOwnFile['billing.js'] });

    expect(await harmsOf(inOtherFile, { ...inOtherFile, 'billing.js': fixed(inOtherFile) })).toEqual([]);
    expect(await harmsOf(inOwnFile, { ...inOwnFile, 'billing.js': fixedInOwnFile })).toEqual([]);
  });

  it.each(Object.entries(CALLERS))(
    'is not made worse by --fix with %s outside the project',
    async (_, caller) => {
      const before = { 'billing.js': code, 'main.js': IMPORT + caller };

      expect(await harmsOf(before, { ...before, 'billing.js': fixed({ 'billing.js': code }) })).toEqual([]);
    },
  );

  const rule = mistake === 'a resend' ? 'send-retry' : 'recoverable-path';

  it('stops a timer after the suggestion, which is why that is no autofix', async () => {
    const before = { 'billing.js': code, 'main.js': IMPORT + CALLERS['a timer'] };

    expect(await harmsOf(before, { ...before, 'billing.js': suggested(code, rule) })).toContain(
      'stops after a send that times out, and arrives',
    );
  });

  it('commits each record once after the suggestion, with the caller that it asks for', async () => {
    await expectEachOnce(suggested(code, rule), mistake === 'a resend' ? [] : ['an abortable send']);
  });
});

it('--fix copies no close() into a handler that a refused begin reaches', () => {
  const code = withoutExport(billing(handling(`${ABORT} else ${CLOSE}`)));

  expect(fixed({ 'billing.js': code })).toBe(code);
});

it('--fix adds no default that throws into a catch that exits', async () => {
  const inner = `${BEGIN} try { await producer.send(record); ${COMMIT} } catch (error) { ${ABORT} else ${CLOSE} }`;
  const code = billing(`const record = { topic: 'invoices', value: JSON.stringify(invoice) };
    try { ${inner} } catch { process.exit(1); }`);
  const before = { 'billing.js': code, 'main.js': IMPORT + CALLERS['a consumer that redelivers'] };
  const after = `${fixed({ 'billing.js': withoutExport(code) })}exports.bill = bill;`;

  expect(await harmsOf(before, { ...before, 'billing.js': after })).toEqual([]);
});

describe('with the caller that its description asks for, each record is committed once', () => {
  it.each([
    `if (error.name === 'TimeoutException') ${SEND}`,
    `if (error.name === 'TimeoutException') { ${SEND} } else { console.error(error); }`,
    `if (error.name !== 'TimeoutException') { console.error(error); return; } ${SEND}`,
  ])('after the fix for a handler that only resends and logs: %s', async (handler) => {
    const code = billing(`${BEGIN} try { ${SEND} } catch (error) { ${handler} } ${COMMIT}`);

    await expectEachOnce(suggested(code, 'send-retry'));
  });

  it.each([
    'if (failure.isTxnRequiresAbort) await producer.abortTransaction();',
    'if (failure.isTxnRequiresAbort) { await producer.abortTransaction(); } else { throw failure; }',
    'if (!failure.isTxnRequiresAbort) { await producer.close(); throw failure; } await producer.abortTransaction();',
  ])('after the removal of a test that an abort can pass: %s', async (handler) => {
    const abort = `try { await producer.abortTransaction(); } catch (failure) { ${handler} }`;
    const code = billing(`${BEGIN} try { ${SEND} } catch (error) { ${abort} throw error; } ${COMMIT}`);

    await expectEachOnce(suggested(code, 'around-abort'));
  });
});
