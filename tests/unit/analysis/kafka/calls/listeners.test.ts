import { describe } from 'vitest';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RDKAFKA = `import { Producer } from 'node-rdkafka';
const must = (error) => { if (error) process.exit(1); };
const producer = new Producer({ 'transactional.id': 't', dr_msg_cb: true });`;

const PRODUCE = "try { producer.produce('t', null, Buffer.from('v')); } catch (e) { must(e); }";
const WORK = `${PRODUCE} producer.commitTransaction(must);`;
const BEGIN = `producer.beginTransaction((e) => { must(e); ${WORK} });`;

describe('delivery reports', () => {
  itTellsApart('no-transactional-send-retry', [
    twins(
      'a listener that produces a failed record again',
      (reaction) => `${RDKAFKA}
producer.on('delivery-report', (failure, { topic, value }) => {
  if (failure) ${reaction}; ${HERE}
});
export function run() { ${BEGIN} }`,
      'producer.produce(topic, null, value)',
      'process.exit(1)',
    ),
  ]);
});

const retry = (listener: string) => (inHandler: string) => `import { promisify } from 'node:util';
import { Producer } from 'node-rdkafka';
const open = () => new Promise((resolve, reject) => {
  const made = new Producer({ 'transactional.id': 't' });
  made.once('ready', () => made.initTransactions((error) => (error ? reject(error) : resolve(made))));
  made.on('event.error', ${listener});
  made.connect();
});
export async function publish(value) {
  for (let attempt = 0; ; attempt++) { ${HERE}
    const producer = await open();
    let isCommitting = false;
    try {
      await promisify(producer.beginTransaction).call(producer);
      producer.produce('t', null, value);
      isCommitting = true;
      return await promisify(producer.commitTransaction).call(producer);
    } catch (error) {
      if (attempt > 2) throw error;
      ${inHandler}
    } finally {
      producer.disconnect();
    }
  }
}`;

describe('a second listener after the one for ready', () => {
  itTellsApart(
    'no-replay-after-commit',
    ['(error) => console.warn(error)', '() => process.exit(1)', '(error) => { throw error; }', 'reject'].map(
      (listener) =>
        twins(`a replay beside ${listener}`, retry(listener), '', 'if (isCommitting) throw error;'),
    ),
  );
});
