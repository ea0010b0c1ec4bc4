import { describe, expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';

describe('where the code does not tell the client', () => {
  const code = `export async function run(producer, messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
    await tx.commit();
  } catch (e) {
    console.warn(e);
    await tx.abort();
    throw e;
  }
}`;
  const CONFLUENT = '@confluentinc/kafka-javascript';

  async function suggestionsWith(...clients: string[]): Promise<string[]> {
    const dependencies = Object.fromEntries(clients.map((name) => [name, '*']));
    const { reports } = await checked(
      project({ 'a.js': code, 'package.json': JSON.stringify({ dependencies }) }),
    );
    expect(reports).toHaveLength(1);
    return reports.flatMap(({ suggestions }) => suggestions.map(({ text }) => text));
  }

  it('writes for the only one that package.json names', async () => {
    expect(await suggestionsWith('kafkajs')).toEqual([expect.stringContaining('if (tx.isActive()) {')]);
    expect(await suggestionsWith(CONFLUENT)).toEqual([]);
  });

  it('writes nothing if it names none or two', async () => {
    expect([await suggestionsWith(), await suggestionsWith('kafkajs', CONFLUENT)]).toEqual([[], []]);
  });
});
