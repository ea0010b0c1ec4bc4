import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { profiles } from '../../../../../src/clients/index.ts';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { confluent, platformatic } from '../../../../harness/client-preludes.ts';

const CONFLUENT = '@confluentinc/kafka-javascript';

describe('a check of the error of Confluent’s connect()', () => {
  function deadChecks(condition: string, manifest: object, installed?: string): string[] {
    const project = new TestProject({
      'package.json': JSON.stringify(manifest),
      ...(installed && {
        [`node_modules/${CONFLUENT}/package.json`]: JSON.stringify({ version: installed }),
      }),
      'orders.js': confluent(`
try { await producer.connect(); } catch (error) { if (${condition}) console.error('Denied'); throw error; }`),
    });
    return project
      .messages('orders.js')
      .filter(({ ruleId }) => ruleId?.endsWith('/no-dead-error-check'))
      .map(({ message }) => message);
  }
  const CHECKS = { converted: 'error instanceof KafkaJS.KafkaJSProtocolError', raw: 'error.isFatal' };

  it.each([
    ['dependencies', '1.10.1', undefined, ['converted']],
    ['dependencies', '^1.11.0', undefined, ['raw']],
    ['dependencies', '^1.10.0', undefined, []],
    ['dependencies', '^1.10.0', '1.11.1', ['raw']],
    ['dependencies', 'catalog:', undefined, []],
    ['peerDependencies', '>=1.0.0', '1.11.1', []],
  ])('with %s on %s and %s installed is dead for %j', (field, range, installed, dead) => {
    const found = Object.entries(CHECKS)
      .filter(([, check]) => deadChecks(check, { [field]: { [CONFLUENT]: range } }, installed).length > 0)
      .map(([name]) => name);

    expect(found).toEqual(dead);
  });

  it('gets advice that holds in every release', () => {
    expect(deadChecks('error.fatal', {})).toEqual([
      `${CONFLUENT} does not set \`fatal\` here. Check \`code\` for \`KafkaJS.ErrorCodes.ERR__FENCED\`. Treat unknown errors as fatal too.`,
    ]);
  });
});

it.each([
  ['', false],
  ["'js.key.serializer.builder': globalThis.builder,", true],
  ["'js.value.serializer.builder': globalThis.builder,", true],
])('a Confluent producer with the setting "%s" commits before a pending send: %s', (setting, isReported) => {
  const code = confluent(`
export async function publish(record) {
  await producer.transaction();
  await Promise.all([producer.send(record), producer.commit()]);
}`).replace('.producer({', `.producer({ ${setting}`);

  expect(rulesIn(code).includes('no-floating-transaction-call')).toBe(isReported);
});

it.each([
  ["error.findBy('code', 'ECONNREFUSED')", false],
  ["error.cause?.code === 'ECONNRESET'", false],
  ["error.findBy('code', 'PLT_KFK_CONNECTION_ERROR')", true],
])('with Platformatic, %s is dead: %s', (check, isDead) => {
  const code = platformatic(`
export async function begin() {
  try { return await producer.beginTransaction(); } catch (error) { if (${check}) console.error('Down'); throw error; }
}`);

  expect(rulesIn(code).includes('no-dead-error-check')).toBe(isDead);
});

it.each(profiles)('the table of supported versions has those of $label', ({ label, versions }) => {
  const page = readFileSync(new URL('../../../../../docs/reference/clients.md', import.meta.url), 'utf8');
  const row = page.split('\n').find((line) => line.startsWith('|') && line.includes(`\`${label}\``));

  expect(versions.filter((version) => !row?.includes(version))).toEqual([]);
});
