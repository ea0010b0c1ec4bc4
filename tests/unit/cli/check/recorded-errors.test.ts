import { spawnSync } from 'node:child_process';
import { realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { checked, CORRECT } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const PLUGIN = path.join(import.meta.dirname, '../../../../dist/index.cjs');
const ESLINT = path.join(import.meta.dirname, '../../../../node_modules/eslint/bin/eslint.js');

const REPLAYING = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'orders-0' } });
export async function publish(record) {
  for (let attempt = 1; ; attempt++) {
    const transaction = await producer.transaction();
    await transaction.send(record);
    try {
      return await transaction.commit();
    } catch (error) {
      await transaction.abort().catch(console.error);
      if (attempt === 3) throw error;
    }
  }
}
`;

const reportsOf = async (folder: string, ...args: string[]): Promise<string[]> =>
  (await checked(folder, ...args)).reports.map(({ severity, rule }) => `${severity} ${rule}`).sort();

describe('a replay that is also a futile retry', () => {
  const RECOMMENDED = ['--preset', 'recommended'];

  it('is one error under strict', async () => {
    const reports = await reportsOf(project({ 'a.js': REPLAYING }));

    expect(reports).toContain('error no-replay-after-commit');
    expect(reports).not.toContain('error no-futile-retry');
  });

  it('is one report under strict, also with another severity and without an unrelated rule', async () => {
    const args = ['--rule', 'no-replay-after-commit:warn', '--rule', 'no-consumer-auto-commit:off'];
    const reports = await reportsOf(project({ 'a.js': REPLAYING }), ...args);

    expect(reports).toContain('warning no-replay-after-commit');
    expect(reports).not.toContain('error no-futile-retry');
  });

  it('is the same error under recommended, and a futile retry if that rule is off', async () => {
    const folder = project({ 'a.js': REPLAYING });
    const without = await reportsOf(folder, ...RECOMMENDED, '--rule', 'no-replay-after-commit:off');

    expect(await reportsOf(folder, ...RECOMMENDED)).toEqual(await reportsOf(folder));
    expect(without).toContain('error no-futile-retry');
  });

  it('does not fail under recommended once strict has recorded it', async () => {
    const folder = project({ 'a.js': REPLAYING });
    await checked(folder, '--suppress-all');

    expect(await reportsOf(folder, ...RECOMMENDED)).toEqual([]);
  });
});

describe('a route that only answers 500', () => {
  const HEAD = `import express from 'express';
import { Kafka } from 'kafkajs';
const settings = { idempotent: true, maxInFlightRequests: 1 };`;
  const route = (name: string): string => `
const ${name} = new Kafka({}).producer({ ...settings, transactionalId: '${name}' });
await ${name}.connect();
express().post('/${name}', async (req, res) => {
  try {
    const transaction = await ${name}.transaction();
    try { await transaction.send(req.body); } catch (error) { await transaction.abort().catch(console.error); throw error; }
    await transaction.commit();
  } catch { res.sendStatus(500); }
});`;
  const errorsOf = async (folder: string, preset: string): Promise<string[]> =>
    (await reportsOf(folder, '--preset', preset)).filter((report) => /^error (?!no-concurrent)/.test(report));

  it.each([
    ['strict', 'recommended'],
    ['recommended', 'strict'],
    ['strict', 'strict'],
  ])('recorded by %s passes under %s, until a second one is added', async (recording, preset) => {
    const folder = project({ 'a.js': HEAD + route('orders') });
    await checked(folder, '--preset', recording, '--suppress-all');

    expect(await errorsOf(folder, preset)).toEqual([]);
    writeFileSync(path.join(folder, 'a.js'), HEAD + route('orders') + route('refunds'));
    expect(await errorsOf(folder, preset)).toHaveLength(2);
  });

  it('recorded without a rule fails in ESLint with that rule, until the baseline is refreshed', async () => {
    const folder = realpathSync(project({ 'a.js': HEAD + route('orders') }));
    await checked(folder, '--rule', 'no-defunct-producer-reuse:off', '--suppress-all');
    writeFileSync(
      path.join(folder, 'eslint.config.cjs'),
      `module.exports = [require(${JSON.stringify(PLUGIN)}).configs.recommended];`,
    );
    const eslint = (...args: string[]) =>
      spawnSync(process.execPath, [ESLINT, ...args], { cwd: folder, encoding: 'utf8' });
    const { status, stdout, stderr } = eslint();

    expect(status).toBe(2);
    expect(stdout).toMatch(/error .*no-defunct-producer-reuse/);
    expect(stderr).toContain('--prune-suppressions');
    expect((await checked(folder, '--preset', 'eslint')).code).toBe(1);

    eslint('--prune-suppressions');
    await checked(folder, '--preset', 'eslint', '--suppress-all');
    expect(eslint().status).toBe(0);
  });
});

it.each([
  [[], 'strict'],
  [['--preset', 'recommended'], 'recommended'],
])('the summary names the preset of %j', async (args, preset) => {
  expect((await invoked(['check', ...args], project({ 'a.js': CORRECT }))).out).toBe(
    `No problems.\nChecked 1 transaction in 1 of 1 source file, with kafkajs. Preset: ${preset}.\n`,
  );
});
