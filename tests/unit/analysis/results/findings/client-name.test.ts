import { describe, expect, it } from 'vitest';
import { checked, read } from '../../../../harness/checked.js';
import { project } from '../../../../harness/temporary-project.js';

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

  async function fixedWith(...clients: string[]): Promise<string> {
    const dependencies = Object.fromEntries(clients.map((name) => [name, '*']));
    const cwd = project({ 'a.js': code, 'package.json': JSON.stringify({ dependencies }) });
    const { reports, fixed } = await checked(cwd, '--fix', '--unsafe-fixes');
    expect(reports).toHaveLength(1 - fixed.length);
    return read(cwd, 'a.js');
  }

  it('writes for the only one that package.json names', async () => {
    expect(await fixedWith('kafkajs')).toMatch(
      /canAbort = false;\s+await tx\.commit\(\);[^]*if \(canAbort\) \{/,
    );
    expect(await fixedWith(CONFLUENT)).toContain("if (commitError.name === 'KafkaJSTimeout') {");
  });

  it('writes nothing if it names none or two', async () => {
    expect([await fixedWith(), await fixedWith('kafkajs', CONFLUENT)]).toEqual([code, code]);
  });
});
