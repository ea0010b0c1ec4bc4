import { describe, expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';

describe('a call in a branch that no error takes', () => {
  const summaryFor = (call: string): string | undefined =>
    offersOf(
      `import { KafkaJS } from '@confluentinc/kafka-javascript';
      export async function publish(producer: KafkaJS.Producer, response: Response) {
        const tx = await producer.transaction();
        try {
          await tx.send({ topic: 't', messages: [] });
          await tx.commit();
        } catch (error: any) {
          if (error.fatal) await ${call};
          else console.warn(error);
        }
      }`,
      'program.ts',
      /recoverable/,
    )[0]?.summary;

  it.each(['producer.disconnect()', 'producer.logger().warn(error)'])('passes no record on: %s', (call) => {
    expect(summaryFor(call)).toMatch(/^editor: Rethrow `error`\./);
  });

  it.each(['response.end()', "producer.send({ topic: 'failures', messages: [] })"])(
    'may do so: %s',
    (call) => {
      expect(summaryFor(call)).toBe(
        'none: The handler calls code that may send a response or pass the record on, and a fix could make that happen twice.',
      );
    },
  );
});
