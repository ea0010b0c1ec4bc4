import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import plugin from '../../src/index.js';
import { RUNNER_FAULTS } from '../../src/analysis/project/runner-faults.js';
import { documentOf } from '../rule-documents.js';
import { RUNNER_CLIENTS, runnerSource, type RunnerClient } from '../runner/runners.js';

const headOf = (client: RunnerClient, version: string): string =>
  runnerSource(client)
    .split('\n', 4)
    .join('\n')
    .replace(' 0.0.0-source', version === '0.3.0' ? '' : ` ${version}`);

const reportsOn = (text: string, file = 'runner.ts', preset = plugin.configs.recommended) =>
  new Linter().verify(text, [{ files: ['**/*.ts'] }, preset], file);

describe('no-outdated-runner', () => {
  it.each(['recommended', 'strict'] as const)('warns at the head comment in %s', (preset) => {
    expect(
      reportsOn(`// MIT\n${headOf('kafkajs', '0.5.0')}`, 'runner.ts', plugin.configs[preset]),
    ).toMatchObject([
      {
        ruleId: 'kafka-transactions/no-outdated-runner',
        messageId: 'outdated',
        message:
          'This runner is from 0.5.0, and can commit without a record whose partition the topic lacks. Print it again with `kafka-transactions runner --client kafkajs`.',
        severity: 1,
        line: 2,
      },
    ]);
  });

  it.each([
    ['export {};', '--js'],
    ['module.exports = {};', '--cjs'],
  ])('names the form of a copy with `%s`', (code, flag) => {
    expect(reportsOn(headOf('rdkafka', '0.3.0') + code, 'runner.js')[0]?.message).toContain(
      `--client rdkafka ${flag}\``,
    );
  });

  it.each([
    ['0.3.0', RUNNER_CLIENTS],
    ['0.4.0', ['kafkajs', 'rdkafka', 'platformatic']],
    ['0.5.0', ['kafkajs', 'rdkafka', 'platformatic']],
    ['0.6.0', RUNNER_CLIENTS],
    [manifest.version, []],
  ])('of the runners from %s, reports %j', (version, faulty) => {
    expect(RUNNER_CLIENTS.filter((client) => reportsOn(headOf(client, version)).length > 0)).toEqual(faulty);
  });

  it.each([
    ['a quotation', `/*\n${headOf('kafkajs', '0.5.0')}*/`],
    [
      'a disabled line',
      `// eslint-disable-next-line kafka-transactions/no-outdated-runner\n${headOf('kafkajs', '0.5.0')}`,
    ],
  ])('does not report %s', (_, text) => {
    expect(reportsOn(text)).toEqual([]);
  });

  it('has the table of faults on its page', () => {
    const rows = documentOf('no-outdated-runner').matchAll(/^\| `(\w+)` +\| (\S+) +\| (.*?) +\|$/gm);

    expect(Array.from(rows, (row) => row.slice(1))).toEqual(RUNNER_FAULTS);
  });
});
