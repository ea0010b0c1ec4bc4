import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Ajv2020 } from 'ajv8/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const RULE = 'require-application-recoverable-path';

/**
 * A handler that swallows errors, with a comment at the top of the file or on the line before the handler.
 */
const program = ({ top = '', before = '' }): string => `${top}
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
export async function publish(value) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages: [{ value }] });
    ${before}
  } catch (error) {
    await tx.abort();
    return;
  }
  await tx.commit();
}
`;
const SUPPRESSED = program({
  before: `// eslint-disable-next-line kafka-transactions/${RULE} -- best effort`,
});

describe('map and comments that turn rules off', () => {
  it.each([
    ['the next line', SUPPRESSED, 0],
    ['the whole file', program({ top: '/* eslint-disable */' }), 0],
    ['inline configuration', program({ top: `/* eslint kafka-transactions/${RULE}: off */` }), 0],
    ['another rule', program({ top: '/* eslint-disable kafka-transactions/no-futile-retry */' }), 1],
    ['another line', program({ top: '// eslint-disable-next-line' }), 1],
  ])('a comment for %s', async (_, text, exitCode) => {
    const { code, err } = await invoked(['map', 'a.js'], project({ 'a.js': text }));

    expect({ code, err }).toEqual({ code: exitCode, err: '' });
  });

  it('ignores comments under noInlineConfig', async () => {
    const config = 'export default [{ linterOptions: { noInlineConfig: true } }];';
    const { code } = await invoked(
      ['map', 'a.js'],
      project({ 'a.js': SUPPRESSED, 'eslint.config.mjs': config }),
    );

    expect(code).toBe(1);
  });

  it('uses the namespace under which the project registers the plugin', async () => {
    const folder = project({
      'a.js': SUPPRESSED.replace('kafka-transactions/', 'kafka/'),
      'eslint.config.mjs': `export default [{ plugins: { kafka: { meta: { name: 'eslint-plugin-kafka-transactions' } } } }];`,
    });

    expect((await invoked(['map', 'a.js'], folder)).code).toBe(0);
  });

  it('still fails on a second mistake that is not suppressed', async () => {
    const second = program({}).replace(/^[^]*?export async function publish/, 'export async function again');
    const { code, out } = await invoked(['map', 'a.js'], project({ 'a.js': SUPPRESSED + second }));

    expect(code).toBe(1);
    expect(out).toContain('✗ 5 wrong (1 report), ⊘ 5 suppressed (1 report)');
  });

  it.each([
    [[], `a.js:9:5 ${RULE} (suppressed)`],
    [['--markdown'], `\`${RULE}\` (suppressed) a.js:9:5`],
    [['--html'], `<code>${RULE}</code></a> (suppressed)`],
  ])('shows the cell and the report as suppressed with %j', async (options, report) => {
    const { out } = await invoked(['map', ...options, 'a.js'], project({ 'a.js': SUPPRESSED }));

    expect(out).toContain(report);
    expect(out).toMatch(/⊘ aborts :10|<td role="cell" class="suppressed"/);
    expect(out).toContain('suppressed by a comment');
  });

  it('keeps to the verdicts of schema 1 in JSON', async () => {
    const { out } = await invoked(['map', '--json', 'a.js'], project({ 'a.js': SUPPRESSED }));
    const schema = readFileSync(
      path.join(import.meta.dirname, '../../../../docs/handling-map.schema.json'),
      'utf8',
    );
    const validate = new Ajv2020({ strictTypes: false }).compile(JSON.parse(schema) as object);
    const cell = { category: 'application-recoverable', verdict: 'open', suppressed: true, reports: [1] };

    validate(JSON.parse(out));
    expect(validate.errors).toBeNull();
    expect(JSON.parse(out)).toMatchObject({
      totals: { cells: { wrong: 0, open: 5 }, reports: 0, suppressed: { cells: 5, reports: 1 } },
      files: [
        {
          tables: [
            {
              operations: [{}, { cells: [{}, {}, {}, cell, {}] }, {}, {}],
              reports: [{ rule: RULE, suppressed: true }],
            },
          ],
        },
      ],
    });
  });
});

it('says in its help that map judges by the strict preset', async () => {
  expect((await invoked(['map', '--help'], '.')).out).toContain('a rule of the strict preset');
});

it('warns that an .eslintrc is not read', async () => {
  const { code, err } = await invoked(
    ['map', 'a.js'],
    project({ 'a.js': SUPPRESSED, '.eslintrc.json': '{}' }),
  );

  expect(code).toBe(0);
  expect(err).toContain('the settings and ignore patterns of .eslintrc.json are not applied');
});
