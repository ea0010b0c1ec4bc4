import { expect, it } from 'vitest';
import { projectRulesIn } from '../../../../../harness/reports.ts';

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const create = () => new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`;

it('a librdkafka program that exits when its abort fails keeps no fenced producer', () => {
  const text = (onFailure: string): string => `${CONFLUENT} const producer = create();
    await producer.connect();
    const stop = () => process.exit(1);
    async function beat() {
      const tx = await producer.transaction().catch(stop);
      try { await tx.send({ topic: 't', messages: [{ value: 'a' }] }); }
      catch (error) { await tx.abort().catch(${onFailure}); throw error; }
      await tx.commit().catch(stop);
    }
    export async function run(ticks) { for await (const tick of ticks) await beat().catch(console.warn); }`;

  expect(projectRulesIn(text('stop'))).toEqual([]);
  expect(projectRulesIn(text('console.warn'))).toEqual(['require-application-recoverable-path']);
});
