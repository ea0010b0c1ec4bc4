import { describe } from 'vitest';
import { CONFLUENT, inTransaction, itLeavesAlone, itReports, KAFKAJS } from './variations.js';

describe.each([
  ['kafkajs', KAFKAJS],
  ['Confluent', CONFLUENT],
])('what sendBatch of %s is given', (_, head) => {
  const program = (batch: string) => `${head}\n${inTransaction(`await tx.sendBatch(${batch});`)}`;

  itLeavesAlone(program, [['m'], ['{ topicMessages: m }'], ['{ ...m }'], ['library.batchOf(m)'], ['...m']]);
  itReports('valid-transaction-call', program, [
    ["[{ topic: 't', messages: m }]"],
    ["{ topic: 't', messages: m }"],
  ]);
});
