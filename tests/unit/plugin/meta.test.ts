import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { Linter } from 'eslint';
import { defineConfig } from 'eslint/config';
import { describe, expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { documentationUrl } from '../../../src/documentation-url.ts';
import plugin from '../../../src/index.ts';
import type { Rule } from '../../../src/rules/create-rule.ts';
import { rules, type RuleName } from '../../../src/rules/index.ts';
import { untestedMessages } from '../../harness/message-coverage/reporter.ts';

const root = path.join(import.meta.dirname, '../../..');
// `remote` wraps a rule's other messages, and is tested in tests/unit/analysis/project.
const ownMessages = ({ meta }: Rule) => Object.entries(meta.messages).filter(([id]) => id !== 'remote');

const all = Object.entries<Rule>(rules);

describe.each(all)('the rule %s', (name, rule) => {
  it('goes by its name', () => {
    expect(rule.name).toBe(name);
    expect(existsSync(path.join(root, 'src/rules', `${name}.ts`))).toBe(true);
    expect(plugin.rules[name as RuleName].meta?.docs?.url).toBe(
      pathToFileURL(path.join(root, 'docs/rules', `${name}.md`)).href,
    );
  });

  it('has a document and a test of its own', () => {
    expect(existsSync(path.join(root, 'docs/rules', `${name}.md`))).toBe(true);
    expect(existsSync(path.join(root, 'tests/unit/rules', `${name}.test.ts`))).toBe(true);
  });

  it('is in the presets that its meta names', () => {
    const id = `kafka-transactions/${name}`;

    expect(plugin.configs.strict.rules).toHaveProperty(
      [id],
      [
        'no-ignored-failure',
        'no-outdated-runner',
        'no-unchecked-transaction',
        'no-unguarded-abort',
        'no-unrecovered-producer',
      ].includes(name)
        ? 'warn'
        : 'error',
    );
    if (rule.meta.docs?.preset === 'recommended') {
      const warnings = [
        'require-complete-analysis',
        'no-outdated-runner',
        'no-blocked-publisher',
        'no-ignored-failure',
      ];
      const severity = warnings.includes(name) ? 'warn' : 'error';
      expect(plugin.configs.recommended.rules).toHaveProperty([id], severity);
      expect(plugin.configs['recommended-type-checked'].rules).toHaveProperty([id], severity);
    } else {
      expect(plugin.configs.recommended.rules).not.toHaveProperty([id]);
      expect(plugin.configs['recommended-type-checked'].rules).not.toHaveProperty([id]);
    }
  });

  it('has whole sentences as messages', () => {
    for (const [, message] of ownMessages(rule)) {
      expect(message).toMatch(/^(?:[A-Z`]|\{\{(?:advice|call|client|danger|method)\}\})/);
      expect(message).toMatch(
        /(?:\.|\{\{(?:advice|recovery)\}\})(?:\{\{(?:remaining|afterAbort|guard|whereToExit|thenRecover)\}\})?$/,
      );
    }
    expect(rule.meta.docs?.description).toMatch(/^(?:disallow|require) /);
  });

  it('refuses an option that it does not have', () => {
    const lint = () =>
      new Linter().verify('', [
        {
          plugins: { 'kafka-transactions': plugin },
          rules: { [`kafka-transactions/${name}`]: ['error', { noSuchOption: true }] },
        },
      ]);

    expect(lint).toThrow(`kafka-transactions/${name}`);
    expect(lint).toThrow('noSuchOption');
  });

  it('offers fixes and suggestions only if it says so', () => {
    const source = readFileSync(path.join(root, 'src/rules', `${name}.ts`), 'utf8');

    expect(/^ {2}(?:candidates|fixesOf)\b/m.test(source)).toBe(
      rule.meta.fixable !== undefined || rule.meta.hasSuggestions === true,
    );
  });
});

it('requires each message to be produced by a passing test', ({ task }) => {
  // Other workers are still running, so message-coverage/reporter.ts makes the real comparison at the end of
  // the run.
  const messages = all.flatMap(([name, rule]) => ownMessages(rule).map(([id]) => `${name} ${id}`));
  // The restart is never a suggestion, so only `check` shows its text. tests/unit/fixes/restart has that.
  task.meta.requiredMessages = messages.filter((one) => one !== 'no-transactional-send-retry restart');
  const meta = { requiredMessages: messages, producedMessages: messages.slice(1) };

  expect(untestedMessages([{ meta, state: 'passed' }])).toEqual([messages[0]]);
  expect(untestedMessages([{ meta, state: 'failed' }])).toEqual(messages);
  expect(untestedMessages([{ meta, state: 'passed', fails: true }])).toEqual(messages);
});

describe('the plugin', () => {
  it('holds every rule that has a file', () => {
    const files = readdirSync(path.join(root, 'src/rules'))
      .map((file) => file.replace(/\.ts$/, ''))
      .filter((file) => /^(?:no|require|valid)-/.test(file));

    expect(Object.keys(plugin.rules)).toEqual(files);
  });

  it('keeps what is merely possible out of the recommended presets', () => {
    const strictOnly = [
      'no-unchecked-transaction',
      'no-unguarded-abort',
      'no-unrecovered-producer',
      'valid-transactional-producer',
    ];

    expect(all.filter(([, { meta }]) => meta.docs?.preset === 'strict').map(([name]) => name)).toEqual(
      strictOnly,
    );
  });

  it('calls itself what the package is called', () => {
    expect(plugin.meta).toEqual({
      name: manifest.name,
      version: manifest.version,
      namespace: 'kafka-transactions',
    });
  });

  it('has presets that a flat config extends', () => {
    const configs = defineConfig([
      { files: ['**/*.js'], extends: [plugin.configs.recommended] },
      { plugins: { 'kafka-transactions': plugin }, extends: ['kafka-transactions/strict'] },
    ]);

    expect(configs.flatMap(({ rules: set }) => Object.keys(set ?? {}))).toHaveLength(
      Object.keys(plugin.configs.recommended.rules ?? {}).length + all.length,
    );
  });

  const presetNames = ['recommended', 'strict', 'recommended-type-checked'] as const;

  it.each(presetNames)('names the preset %s and refers to itself in it', (name) => {
    expect(plugin.configs[name].name).toBe(`kafka-transactions/${name}`);
    expect(plugin.configs[name].plugins['kafka-transactions']).toBe(plugin);
  });

  it.each(presetNames)('offers the preset %s for .eslintrc', (name) => {
    const { rules: severities, settings } = plugin.configs[name];

    expect(plugin.configs[`${name}-legacy`]).toEqual({
      plugins: ['kafka-transactions'],
      rules: severities,
      settings,
    });
  });
});

describe('a mistake in the configuration', () => {
  it('is a message if a comment gives a rule an option', () => {
    const code = '/* eslint kafka-transactions/no-futile-retry: ["error", { max: 1 }] */';

    expect(new Linter().verify(code, [plugin.configs.recommended])).toMatchObject([
      {
        ruleId: 'kafka-transactions/no-futile-retry',
        message: expect.stringContaining('is invalid') as string,
      },
    ]);
  });

  it('has no stack trace if a setting is wrong', () => {
    const config = [plugin.configs.recommended, { settings: { 'kafka-transactions': { crossFile: 1 } } }];
    const stack = "settings['kafka-transactions'].crossFile is 1, but must be true or false.";

    expect(() => new Linter().verify('', config)).toThrow(expect.objectContaining({ stack }));
  });
});

it('links to the repository once package.json names one', () => {
  expect(documentationUrl('no-futile-retry', 'git+https://example.com/acme/plugin.git')).toBe(
    'https://example.com/acme/plugin/blob/HEAD/docs/rules/no-futile-retry.md',
  );
});
