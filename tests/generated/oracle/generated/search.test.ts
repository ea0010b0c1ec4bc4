import { describe, expect, it } from 'vitest';
import type { Analysis } from '../../../../src/analysis/result.ts';
import { analysisOfText } from '../analysis-of-text.ts';
import { Choices } from './choices.ts';
import { dialectOf } from './dialects/index.ts';
import { programText, type GeneratedProgram } from './program-text.ts';
import { check, distinctPrograms, search } from './search.ts';
import { failuresOf, summaryOf } from './tally.ts';

// `npm run prove` checks more of them.
it.each([
  ['kafkajs', 100],
  ['confluent', 25],
  ['platformatic', 25],
  ['rdkafka', 25],
] as const)('runs of generated %s programs show what is reported', async (client, count) => {
  const dialect = dialectOf(client);
  const tally = await search(dialect, await distinctPrograms(dialect, 1_050, 24, count));
  process.stdout.write(`${client}: ${summaryOf(tally)}\n`);

  expect(failuresOf(tally)).toEqual([]);
  expect(tally.violations).toBeGreaterThan(count);
});

describe('the check', () => {
  const dialect = dialectOf('kafkajs');
  const programOf = (handler: string): GeneratedProgram => ({
    dialect,
    tests: [],
    flags: [],
    hasItems: false,
    text: `${dialect.head}
exports.run = async (order) => {
  const tx = await producer.transaction();
  try {
    await ${dialect.send('order.id')};
  } catch (error) {
    ${handler}
  }
  await tx.commit();
};`,
  });
  const correct = programOf('await tx.abort().catch(console.error); throw error;');
  const wrong = programOf('console.error(error);');
  const failures = async (program: GeneratedProgram, analysis?: Analysis): Promise<string[]> =>
    failuresOf(await check(program, analysis));

  it('passes a correct program, and a mistake that is reported', async () => {
    expect(await failures(correct)).toEqual([]);
    expect(await failures(wrong)).toEqual([]);
  });

  it('fails on a report that no run shows', async () => {
    expect(await failures(correct, analysisOfText(wrong.text))).toEqual([
      expect.stringMatching(/^No run shows commit-after-failed-send/),
    ]);
  });

  const sending = (value: string): string => `await ${dialect.send(value)}; throw error;`;

  it.each([
    ['other records after a failed send', sending('order.other')],
    [
      'a resend after a configuration error',
      `if (error.type === 'TOPIC_AUTHORIZATION_FAILED') { ${sending('order.id')} } throw error;`,
    ],
  ])('confirms the report of %s', async (_, handler) => {
    const program = { ...programOf(handler), tests: ["e.type === 'TOPIC_AUTHORIZATION_FAILED'"] };

    expect(analysisOfText(program.text).findings.map(({ kind }) => kind)).toContain('resend');
    expect(await check(program)).toMatchObject({ masked: 0, falseReports: [] });
  });

  it('fails on a report of the same records if the runs send others', async () => {
    const analysis = analysisOfText(programOf(sending('order.id')).text);

    expect(await check(programOf(sending('order.other')), analysis)).toMatchObject({
      falseReports: [expect.stringMatching(/^resend\/handler/)],
    });
  });

  it('cannot verify an unguarded abort whose failure ends in an exit', async () => {
    const program = programOf('await tx.abort(); throw error;');
    const text = `${program.text.replace('exports.run', 'const work')}
exports.run = (order) => work(order).catch((error) => { console.error(error); process.exit(1); });`;

    expect(await check({ ...program, text })).toMatchObject({ masked: 1, falseReports: [] });
  });

  it('fails when too few violations are reported', async () => {
    expect(await failures(wrong, analysisOfText(correct.text))).toEqual([
      expect.stringMatching(/of the violations are reported/),
    ]);
  });
});

it('draws no program twice', async () => {
  const dialect = dialectOf('kafkajs');
  const lists = await distinctPrograms(dialect, 1, 8, 1_500);

  expect(new Set(lists.map((list) => programText(new Choices(list), dialect).text)).size).toBe(1_500);
});

it('throws when the choices make no further program', async () => {
  await expect(distinctPrograms(dialectOf('kafkajs'), 1, 4, 100_000)).rejects.toThrow(
    /^4 choices make no more/,
  );
});
