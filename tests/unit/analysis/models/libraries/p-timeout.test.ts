import assert from 'node:assert';
import pTimeout7 from 'p-timeout';
import pTimeout4 from 'p-timeout4';
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { RESEND } from '../../../../harness/main-rules.ts';
import { FLOATING, harmOf, publisherWith, rulesWithDependencies } from './real-package.ts';

describe('p-timeout', () => {
  const RELEASES = { 4: pTimeout4, 7: pTimeout7 };

  it.each([
    [4, 'await pTimeout(tx.send(record), 50);', []],
    [4, "await pTimeout(tx.send(record), 50, 'Too slow');", []],
    [4, 'await pTimeout(tx.send(record), 50, () => tx.send(record));', [RESEND]],
    [4, 'await pTimeout(tx.send(record), 50, function () { return null; });', [FLOATING]],
    [4, "await pTimeout(tx.send(record), 50, () => { throw new Error('Too slow'); });", []],
    [4, "await pTimeout(tx.send(record), 50, () => { assert.fail('Too slow'); });", []],
    [4, "await pTimeout(tx.send(record), 50, () => { assert.strict.fail('Too slow'); });", []],
    [4, 'await pTimeout(tx.send(record), 50, () => { assert.ok(record); });', [FLOATING]],
    ...(['RangeError', 'TypeError'] as const).map((type) => [
      4,
      `await pTimeout(tx.send(record), 50, new ${type}()).catch((error) => { if (error instanceof RangeError) return tx.send(record); throw error; });`,
      type === 'RangeError' ? [RESEND] : [],
    ]),
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50 });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50, message: `Too slow: ${record.topic}` });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50, message: false });', [FLOATING]],
    [7, 'await pTimeout(tx.send(record), { milliseconds: Infinity, message: false });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: Number.POSITIVE_INFINITY, message: false });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50, fallback: () => [] });', [FLOATING]],
    [
      7,
      'await pTimeout(tx.send(record), { milliseconds: 50 }).catch((error) => { if (error.name !== "TimeoutError") throw error; });',
      [FLOATING],
    ],
    [
      7,
      'if (!(await pTimeout(tx.send(record), { milliseconds: 50, message: false }))) throw new Error();',
      [],
    ],
    [
      7,
      'const sent = tx.send(record); await pTimeout(sent, { milliseconds: 50, message: false }); await sent;',
      [],
    ],
    [
      7,
      'const sent = tx.send(record); await pTimeout(sent, { milliseconds: 50, message: false }); await pTimeout(sent, { milliseconds: 500 });',
      [],
    ],
  ] as [4 | 7, string, string[]][])('%i: %s', async (release, work, rules) => {
    const imports = "import assert from 'node:assert'; import pTimeout from 'p-timeout';";

    expect(await harmOf(work, { assert, pTimeout: RELEASES[release] })).toEqual(rules);
    expect(rulesWithDependencies(publisherWith(imports, work), { 'p-timeout': `^${release}` })).toEqual(
      rules,
    );
  });

  it.each([
    ["throw new Error('Too slow');", []],
    ["console.warn('Too slow');", [FLOATING]],
  ])('reads an imported function that the fallback calls: %s', (body, rules) => {
    const project = new TestProject({
      'deadline.js': `export function expire() { ${body} }`,
      'main.js': publisherWith(
        "import pTimeout from 'p-timeout'; import { expire } from './deadline.js';",
        'await pTimeout(tx.send(record), { milliseconds: 50, fallback() { expire(); } });',
      ),
    });

    expect(project.lint('main.js')).toEqual(rules);
  });

  it.each([
    'config.timeout',
    'Number(process.env.TIMEOUT), config.message',
    '{ ...config, milliseconds: 50 }',
    '{ milliseconds: 50, fallback: config.fail }',
    "{ milliseconds: 50, fallback: () => config.fail('Too slow') }",
  ])('is not assumed to resolve at its deadline with %s', (options) => {
    const imports = "import pTimeout from 'p-timeout'; import config from 'config';";

    expect(
      rulesWithDependencies(publisherWith(imports, `await pTimeout(tx.send(record), ${options});`), {}),
    ).toEqual([]);
  });

  it('knownFalse: a chain that is made after the deadline is not seen to wait for the send', () => {
    const work = `const sent = tx.send(record);
      await pTimeout(sent, { milliseconds: 50, message: false });
      await sent.then(console.log);`;

    expect(rulesWithDependencies(publisherWith("import pTimeout from 'p-timeout';", work), {})).toEqual([
      FLOATING,
    ]);
  });
});
