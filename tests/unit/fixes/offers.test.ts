import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { Linter, type Rule } from 'eslint';
import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../../src/cli/check/result.ts';
import { createRule } from '../../../src/rules/create-rule.ts';
import { FIXABLE, FIXABLE_RULE, FIXED, read } from '../../harness/checked.ts';
import { exportedRun, itWithholds, transactionWithHandler } from '../../harness/fixes/withheld.ts';
import { project } from '../../harness/temporary-project.ts';

it('keeps a report whose change cannot be built, says why, and fixes the others', () => {
  const broken = `${FIXABLE}// breaks\n`;
  // Only the code that builds changes asks whether a file has Windows line endings.
  const fault = `const { includes } = String.prototype;
    String.prototype.includes = function (...args) {
      if (args[0] === '\\r\\n' && this.endsWith('// breaks\\n')) throw new TypeError('injected');
      return includes.apply(this, args);
    };
    process.on('exit', () => (process.exitCode = 0));`;
  const cwd = project({ 'a.js': broken, 'b.js': FIXABLE, 'fault.cjs': fault });
  const cli = path.join(import.meta.dirname, '../../../dist/kafka-transactions.js');

  const out = execFileSync(
    process.execPath,
    ['-r', path.join(cwd, 'fault.cjs'), cli, 'check', '--fix', '-f', 'json'],
    {
      cwd,
      encoding: 'utf8',
    },
  );

  expect(JSON.parse(out) as CheckResult).toMatchObject({
    errors: [],
    reports: [
      {
        file: 'a.js',
        rule: FIXABLE_RULE,
        noFixReason: 'The plugin failed to build a fix (TypeError: injected), so please report this.',
      },
    ],
  });
  expect([read(cwd, 'a.js'), read(cwd, 'b.js')]).toEqual([broken, FIXED]);
});

it("throws that exception in the project's tests", () => {
  const rule = createRule({
    name: 'failing',
    meta: { docs: { description: '', preset: 'recommended' } },
    messages: { found: { problem: 'Found.', help: 'Fix it.' } },
    kinds: ['abort-loop'],
    message: () => ({ messageId: 'found' }),
    candidates() {
      throw new TypeError('injected');
    },
  }) as unknown as Rule.RuleModule;

  expect(() =>
    new Linter().verify(
      FIXABLE,
      { plugins: { test: { rules: { rule } } }, rules: { 'test/rule': 'error' } },
      'a.js',
    ),
  ).toThrow('injected');
});

describe('without a fault, an offer changes no call', () => {
  const sending = (send: string): string => `
    const topical = { ...producer, send: (record) => producer.send({ topic: 't', ...record }) };
    ${exportedRun(`${transactionWithHandler('await undo(tx); throw e;', `await ${send};`)} await tx.commit();`)}`;
  itWithholds(
    'a send stays with the wrapper that adds its topic',
    'no-operation-outside-transaction',
    sending('topical.send({ messages: m })').replace(
      'await producer.transaction',
      'await topical.transaction',
    ),
    sending("producer.send({ topic: 't', messages: m })"),
  );

  const PLATFORMATIC = "import { Producer } from '@platformatic/kafka';";
  const factory = (id: string): string => `${PLATFORMATIC}
    export const open = (id) => new Producer({ transactionalId: ${id}, producerId: -1n, producerEpoch: -1 });
    ${exportedRun("const tx = await open('a').beginTransaction(); await tx.commit();")}`;
  itWithholds(
    'a factory that may make plain producers keeps its settings',
    'valid-transactional-producer',
    factory('id'),
    factory("'orders'"),
  );

  const limited = (comment: string): string => `${PLATFORMATIC}
    const own = new Producer({
      transactionalId: 't', producerId: -1n, producerEpoch: -1,
      idempotent: false, ${comment}
    });
    ${exportedRun('const tx = await own.beginTransaction(); await tx.commit();')}`;
  itWithholds(
    'a value with a comment is not replaced',
    'valid-transactional-producer',
    limited('// off, because it is faster'),
    limited(''),
  );
});
