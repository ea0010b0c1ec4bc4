import { describe } from 'vitest';
import { KAFKAJS, inTransaction, itLeavesAlone, itReports } from './variations.js';

const FLUSH = `${KAFKAJS}
  const held = [];
  async function flush(messages, offset) {
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'out', messages });
      await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset }] }] });
    } catch (e) {
      await undo(tx);
      throw e;
    }
    await tx.commit();
  }`;

describe('the offset of a record that ends a window', () => {
  const program = (work: string): string => `${FLUSH}
    kafka.consumer({ groupId: 'g' }).run({ eachMessage: async ({ message }) => { ${work} } });`;
  const flush = `await flush(held.splice(0), message.offset);`;

  itLeavesAlone(program, [
    [`if (library.isNew(message)) { ${flush} } held.push(message);`],
    [`const event = JSON.parse(message.value); if (event.at > library.end) { ${flush} } held.push(event);`],
  ]);

  itReports('require-next-offset', program, [
    [`held.push(message); if (held.length > 9) { ${flush} }`],
    [`held.push(JSON.parse(message.value)); if (held.length > 9) { ${flush} } library.note(message);`],
    [`const saved = await library.save(message); if (saved) { ${flush} } library.note(saved);`],
    [`if (library.isSkipped(message)) { ${flush} return; } held.push(message);`],
    [`if (library.isDue(message)) { ${flush} } console.info(message);`],
  ]);
});

describe('the offset of a record behind a part of a batch', () => {
  const program = (work: string, record: string): string => `${FLUSH}
    kafka.consumer({ groupId: 'g' }).run({
      eachBatch: async ({ batch: { messages } }) => {
        const part = [];
        ${work};
        await flush(part, ${record}.offset);
      },
    });`;
  const counting = `let at = 0; while (library.fits(part)) part.push(messages[at++])`;

  itLeavesAlone(program, [
    [counting, `messages[at]`],
    [`part.push(...messages.slice(0, 100))`, `messages[100]`],
    [`while (library.fits(part)) part.push(messages.shift())`, `messages[0]`],
    [`const [record, next] = messages; part.push(record)`, `next`],
  ]);

  itReports('require-next-offset', program, [
    [counting, `messages[at - 1]`],
    [`part.push(messages[0])`, `messages[0]`],
    [`part.push(...messages.slice(0, 100))`, `messages[99]`],
    [`const [first, second] = messages; part.push(first, second)`, `second`],
  ]);
});

describe('the offset of the record at which a loop returns', () => {
  const program = (turn: string): string => `${FLUSH}
    kafka.consumer({ groupId: 'g' }).run({
      eachBatch: async ({ batch }) => { for (const message of batch.messages) { ${turn} } },
    });`;
  const stop = `if (library.isEarly(message)) { await flush(held, message.offset); return; }`;

  itLeavesAlone(program, [[`${stop} held.push(message);`]]);
  itReports('require-next-offset', program, [[`held.push(message); ${stop}`]]);
});

describe('positions that are changed in place before they are sent', () => {
  const program = (change: string): string => `${KAFKAJS}
    const positions = new Map();
    kafka.consumer({ groupId: 'g' }).run({
      eachBatch: async ({ batch }) => {
        for (const message of batch.messages) positions.set(batch.partition, message.offset);
        await run();
      },
    });
    ${inTransaction(`const partitions = Array.from(positions, ([partition, offset]) => ({ partition, offset }));
      for (const one of partitions) ${change};
      await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions }] });`)}`;

  itLeavesAlone(program, [[`one.offset = library.Long.fromString(one.offset).add(1).toString()`]]);
  itReports('require-next-offset', program, [[`console.info(one.offset)`]]);
});
