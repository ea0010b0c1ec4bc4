import { describe, expect, it } from 'vitest';
import { checked, CORRECT } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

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

  it.each([[[]], [['--rule', 'no-unguarded-abort:error']]])(
    'adds a warning under recommended, and hides no error, with %j',
    async (args) => {
      const folder = project({ 'a.js': REPLAYING });
      const without = await reportsOf(
        folder,
        ...RECOMMENDED,
        ...args,
        '--rule',
        'no-replay-after-commit:off',
      );

      expect(without).toContain('error no-futile-retry');
      expect(await reportsOf(folder, ...RECOMMENDED, ...args)).toEqual(
        [...without, 'warning no-replay-after-commit'].sort(),
      );
    },
  );

  it('does not fail under recommended once strict has recorded it', async () => {
    const folder = project({ 'a.js': REPLAYING });
    await checked(folder, '--suppress-all');

    expect(await reportsOf(folder, ...RECOMMENDED)).toEqual(['warning no-replay-after-commit']);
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
