/* How `check` treats the two rules that correspond to its notes. */
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { transaction } from '../../../../harness/twins.ts';
import { checked } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { project } from '../../../../harness/temporary-project.ts';

const KEPT = `${KAFKA_MODULE}\nexport async function publish(messages) { ${transaction().replace('await tx.commit', '/*HERE*/\nawait tx.commit')} }`;

const UNCHECKED = `import { producer } from '@acme/kafka-bus';
/*HERE*/
export const publish = (record) => producer.transaction((tx) => tx.send(record));`;

const configOf = (
  preset: string,
  rules: string,
): string => `import plugin from '${pathToFileURL('dist/index.js').href}';
export default [plugin.configs.${preset}, { rules: ${rules} }];`;

describe.each([
  ['no-unrecovered-producer', 'kept-producer', KEPT, 'no recovery was found'],
  ['no-unchecked-transaction', 'unchecked', UNCHECKED, 'This transaction is not checked'],
])('%s', (rule, kind, code, words) => {
  async function resultOf(text: string, ...args: string[]): Promise<unknown> {
    const { code: status, reports, notes, suppressed } = await checked(project({ 'bus.js': text }), ...args);
    return [status, reports.map(({ severity }) => severity), notes.map((note) => note.kind), suppressed];
  }

  it.each(['strict', 'recommended'])(
    'is a note with the preset %s, and does not fail the run',
    async (preset) => {
      expect(await resultOf(code, '--preset', preset, '--max-warnings', '0')).toEqual([0, [], [kind], 0]);
    },
  );

  it.each([
    ['off', [0, [], [], 0]],
    ['warn', [0, ['warning'], [kind], 0]],
    ['error', [1, ['error'], [kind], 0]],
  ])('has the level %s from --rule', async (level, result) => {
    expect(await resultOf(code, '--rule', `${rule}:${level}`)).toEqual(result);
  });

  it.each(['terminal', 'concise', 'github'])('is said once in the format %s', async (format) => {
    const { out } = await invoked(
      ['check', '-f', format, '--rule', `${rule}:warn`],
      project({ 'bus.js': code }),
    );

    expect(out.replaceAll(/\s+/g, ' ').split(words)).toHaveLength(2);
    expect(out).not.toContain('note');
  });

  it.each([[[]], [['--rule', `${rule}:error`]]])(
    'is silenced by its disable comment, with %j',
    async (args) => {
      const disabled = (name: string): string =>
        code.replace('/*HERE*/', `// eslint-disable-next-line kafka-transactions/${name}`);

      expect(await resultOf(disabled(rule), '--error-on-unchecked', ...args)).toEqual([0, [], [], 1]);
      expect(await resultOf(disabled('no-futile-retry'))).toEqual([0, [], [kind], 0]);
    },
  );

  it.each([
    ['strict', '{}', [0, ['warning'], [kind], 0]],
    ['recommended', '{}', [0, [], [kind], 0]],
    ['strict', `{ 'kafka-transactions/${rule}': 'off' }`, [0, [], [], 0]],
  ])("has the level of ESLint's %s with the rules %s", async (preset, rules, result) => {
    const folder = project({ 'bus.js': code, 'eslint.config.mjs': configOf(preset, rules) });
    const { code: status, reports, notes, suppressed } = await checked(folder, '--preset', 'eslint');

    expect([
      status,
      reports.map(({ severity }) => severity),
      notes.map((note) => note.kind),
      suppressed,
    ]).toEqual(result);
  });
});

it('has no note for one file whose importer exits', async () => {
  const { root } = new TestProject({
    'bus.js': KEPT,
    'main.js': "import { publish } from './bus.js'; await publish([]).catch(() => process.exit(1));",
  });

  expect((await checked(root, 'bus.js')).notes).toEqual([]);
});
