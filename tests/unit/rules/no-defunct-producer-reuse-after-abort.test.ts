/* A route aborts after the errors that it lists, as KIP-1050 says, and exits after all others. */
import { expect, it } from 'vitest';
import { analysisOf } from '../../../src/analysis/index.ts';
import { messageTextsFrom } from '../../harness/reports.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { KAFKAJS } from '../../harness/twins.ts';

const RULE = 'no-defunct-producer-reuse';
const HELP =
  'After any error, even from the begin or the abort, replace the producer: CLOSE it, ignoring errors, and create a new one when the next transaction starts.';

const route = (setUp: string, begin: string, isListed: string): string => `import { Worker } from 'bullmq';
const die = () => process.exit(1);
new Worker('orders', async ({ data }) => {
  const tx = await producer.${begin}().catch(die);
  try { await tx.send(data); } catch (error) {
    if (!(${isListed})) die();
    await tx.abort().catch(die);
    throw error;
  }
  await tx.commit().catch(die);
});
${setUp}`;

const withKafkajs = (type: string): string =>
  route(`${KAFKAJS}\nconst producer = make();`, 'transaction', `(error.cause ?? error).type === '${type}'`);

const stepsOf = (code: string): string[] | undefined =>
  analysisOf(sourceOf(code, 'a.js'), { filename: 'a.js', cwd: '/', settings: {} })
    ?.findings.find(({ kind }) => kind === 'defunct-reuse')
    ?.traceOf()
    .map(({ line, message }) => `${line} ${message}`);

it.each([
  ['REQUEST_TIMED_OUT', 'times out'],
  ['MESSAGE_TOO_LARGE', 'fails'],
])('says what kafkajs loses after %s', (type, failure) => {
  expect(messageTextsFrom(RULE, withKafkajs(type))).toEqual([
    `With kafkajs, an abort is not enough if \`send()\` (line 5) ${failure}: the broker can silently drop this producer's next records as duplicates. ${HELP.replace('CLOSE', 'disconnect')}`,
  ]);
});

it('says what each version of Platformatic loses', () => {
  const setUp = `import { Producer } from '@platformatic/kafka';
    const producer = new Producer({ transactionalId: 't', idempotent: true, producerId: -1n, producerEpoch: -1 });`;
  const code = route(setUp, 'beginTransaction', "error.findBy?.('apiId', 'NOT_ENOUGH_REPLICAS')");

  expect(messageTextsFrom(RULE, code)).toEqual([
    `With @platformatic/kafka, an abort is not enough if \`send()\` (line 5) fails: the broker can drop (client 1.x) or refuse (client 2.x) this producer's next records. Try a timed-out commit 3 times, then throw. ${HELP.replace('After any', 'On any').replace('CLOSE', 'close')}`,
  ]);
});

it('shows the abort in the trace', () => {
  expect(stepsOf(withKafkajs('MESSAGE_TOO_LARGE'))).toEqual([
    '5 the send fails',
    '5 the error is caught here',
    '6 this test chooses the branch',
    '7 the abort succeeds',
    '4 the next call begins on the same producer',
  ]);
});

it('shows an abort that is refused', () => {
  const code = `${KAFKAJS}
    const producer = make();
    await producer.connect();
    for (const record of await load()) try {
      const tx = await producer.transaction().catch(() => process.exit(1));
      await tx.send(record).catch(() => process.exit(1));
      try { await tx.commit(); } catch (error) { await tx.abort(); throw error; }
    } catch (error) { if (error.type === 'INVALID_PRODUCER_EPOCH') process.exit(1); errors.push(error); }`;

  expect(stepsOf(code)).toContain('9 the abort fails with an error of its own');
});
