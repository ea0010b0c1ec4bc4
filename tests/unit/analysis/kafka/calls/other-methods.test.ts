import { describe } from 'vitest';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const SHARED = `${KAFKAJS} const producer = make(); await producer.connect();`;

describe('the pause() of eachMessage', () => {
  const consumer = (handler: string): string => `${SHARED}
    const consumer = kafka.consumer({ groupId: 'g' });
    const die = () => process.exit(1);
    await consumer.run({ autoCommit: false, async eachMessage(payload) {
      const tx = await producer.transaction().catch(die);
      await tx.sendOffsets(offsetsAfter(payload.message)).catch(die);
      try { await validate(payload.message); } catch (error) { ${HERE}
        await tx.abort().catch(die);
        const resume = payload.pause();
        ${handler}
      }
      await tx.commit().catch(die);
    } });`;
  const RESUME = 'setTimeout(() => resume(), 100);';

  itTellsApart('require-rewind-after-abort', [
    twins('a pause without a rethrow', consumer, `${RESUME} return;`, `${RESUME} throw error;`),
    twins('a pause without a seek', consumer, `${RESUME} return;`, `consumer.seek(start); ${RESUME} return;`),
  ]);
});
