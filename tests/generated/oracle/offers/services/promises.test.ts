/* Changes that are harmful on purpose, to show that the comparison sees each harm. */
import { expect, it } from 'vitest';
import { RECOVERY, type Service } from './grammar.ts';
import { breachesOf, type Harm, type Tier } from './promises.ts';

const serviceWith = (handler: string, topic = 'orders'): Service => ({
  entry: 'function',
  files: {
    'main.js': `const kafka = new (require('kafkajs').Kafka)();
let producer = kafka.producer();
async function reconnect() {
  console.info('${RECOVERY}');
  await producer.disconnect();
  producer = kafka.producer();
  await producer.connect();
}
exports.start = () => producer.connect();
exports.stop = () => producer.disconnect();
exports.publish = async (id, order, response, isRepeat) => {
  const again = () => isRepeat || exports.publish(id, order, response, true);
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: '${topic}', messages: [{ key: order.customer.id, value: id }] });
    await tx.commit();
  } catch (error) {
    ${handler}
  }
};`,
  },
});

const ALL: Tier[] = ['autofix', 'complete', 'partial'];
const UNREVIEWED: Tier[] = ['autofix', 'complete'];
const REPEAT = 'await reconnect(); await again();';

async function tiersThatForbid(harm: Harm, original: Service, changed: Service): Promise<Tier[]> {
  const tiers: Tier[] = [];
  for (const tier of ALL) {
    if ((await breachesOf(original, changed, tier)).some((one) => one.harm === harm)) tiers.push(tier);
  }
  return tiers;
}

it.each<[Harm, string, string, Tier[]]>([
  ['doubles a record', 'await reconnect();', REPEAT, ALL],
  ['doubles a record', '', REPEAT, UNREVIEWED],
  ['loses a record', REPEAT, 'await reconnect();', ALL],
  ['loses a record', REPEAT, 'console.error(error); await reconnect();', UNREVIEWED],
  ['fails a valid call', 'await tx.abort(); throw error;', 'throw error;', ALL],
  ['stops without a failure of the producer', 'await tx.abort();', 'process.exit(1);', ALL],
  ['fences the successor to which it gave way', 'process.exit(1);', 'await reconnect();', UNREVIEWED],
  ['stays connected after the shutdown', '', 'await producer.connect();', ALL],
  ['skips the fallback', "require('application').park(id);", '', ALL],
  ['hides a failure', 'throw error;', '', ALL],
  ['loses a response', 'response.status(500);', 'throw error;', ALL],
  ['replaces the error', 'throw error;', 'await tx.abort(); throw error;', ['autofix']],
])('a handler %s if `%s` becomes `%s`', async (harm, before, after, tiers) => {
  expect(await tiersThatForbid(harm, serviceWith(before), serviceWith(after))).toEqual(tiers);
});

it('an editor fix may stop a consumer in a rebalance only if the record was lost before', async () => {
  const consumerWith = (handler: string): Service => ({
    entry: 'consumer',
    files: {
      'main.js': `const kafka = new (require('kafkajs').Kafka)();
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'orders' });
exports.start = () => producer.connect();
exports.stop = () => producer.disconnect();
async function eachMessage({ topic, partition, message }) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'orders', messages: [{ key: 'k', value: message.value }] });
    const partitions = [{ partition, offset: String(Number(message.offset) + 1) }];
    await tx.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions }] });
    await tx.commit();
  } catch (error) {
    await tx.abort().catch(console.error);
    ${handler}
  }
}
exports.consume = async () => {
  await consumer.subscribe({ topics: ['input'] });
  await consumer.run({ autoCommit: false, eachMessage });
};`,
    },
  });
  const forbiddenFor = (handler: string): Promise<Tier[]> =>
    tiersThatForbid(
      'stops without a failure of the producer',
      consumerWith(handler),
      consumerWith('process.exit(1);'),
    );

  expect(await forbiddenFor('console.error(error);')).toEqual(UNREVIEWED);
  expect(await forbiddenFor('throw error;')).toEqual(ALL);
});

it('no tier may change the records', async () => {
  expect(await tiersThatForbid('changes the records', serviceWith(''), serviceWith('', 'audit'))).toEqual(
    ALL,
  );
});

it('an autofix may guard an abort and add a rethrow', async () => {
  const changed = serviceWith('await tx.abort().catch(console.error); throw error;');

  expect(await breachesOf(serviceWith('await tx.abort();'), changed, 'autofix')).toEqual([]);
});
