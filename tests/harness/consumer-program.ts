import { HERE, KAFKAJS, transaction } from './twins.ts';

const WORK = `await tx.send({ topic: 't', messages: [{ value: message.value }] }); await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions: [{ partition, offset: String(Number(message.offset) + 1) }] }] });`;

/** A kafkajs consumer, `input`. Its `catch` is marked if it has one, and otherwise its `transaction()`. */
export const consumerProgram = ({ settings = '', inHandler = '', after = '' }): string => `${KAFKAJS}
let producer = make();
await producer.connect();
const input = kafka.consumer({ groupId: 'g', ${settings} });
await input.run({ autoCommit: false, eachMessage: async ({ topic, partition, message }) => {
  ${inHandler ? `try { ${transaction(WORK)} } catch (error) { ${HERE} ${inHandler} }` : `${HERE} ${transaction(WORK)}`}
} });
${after}`;
