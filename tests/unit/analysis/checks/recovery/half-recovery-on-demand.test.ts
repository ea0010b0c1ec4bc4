/* A publisher creates its producer on demand, closes it after a failure, and does not clear its variable. */
import { expect, it } from 'vitest';
import { CALLERS, CLOSE, onDemand, PUBLISHERS, QUEUES, script } from '../../../../harness/service-parts.ts';
import { apart, reportsOn } from '../../../../harness/split-service.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const IN_PUBLISHER = ['publisher.js no-defunct-producer-reuse'];
const route = CALLERS['a route'];

const reportsWith = (caller: string, publisher = PUBLISHERS.closing) =>
  reportsOn(apart({ 'publisher.js': `${publisher}\n${QUEUES['a queue that catches']}`, 'main.js': caller }));

it.each([
  ['no caller', ''],
  ['a route', route('await publish(order);')],
  ['a job', CALLERS['a job']('await publish(order);')],
  [
    'a route that sets a status',
    route('try { await publish(order); } catch { response.locals.failed = true; throw new Error(); }'),
  ],
])('is reported in its own file, with %s', (_, caller) => {
  expect(reportsWith(caller)).toEqual(IN_PUBLISHER);
});

it.each([
  ['counts the failure', `failures++; ${CLOSE} throw error;`],
  [
    "throws a framework's error",
    `${CLOSE} throw new ServiceUnavailableException('Failed', { cause: error });`,
  ],
])('is reported if it %s', (_, handler) => {
  const imports = "import { ServiceUnavailableException } from '@nestjs/common'; let failures = 0;";

  expect(reportsWith(route('await publish(order);'), `${imports}\n${onDemand(handler)}`)).toEqual(
    IN_PUBLISHER,
  );
});

it.each([
  ['a script', script('await publish(order);', '.catch(console.error)')],
  ['a route that exits', route('await publish(order).catch(() => process.exit(1));')],
])('is accepted if its only caller is %s', (_, caller) => {
  expect(reportsWith(caller)).toEqual([]);
});

it('is accepted if it tells a health check', () => {
  const publisher = `export const health = { isUp: true };\n${onDemand(`health.isUp = false; ${CLOSE} throw error;`)}`;

  expect(reportsWith(route('await publish(order);'), publisher)).toEqual([]);
});

it("reports a route that closes a producer of the top level, and throws a framework's error", () => {
  const code = `import { ServiceUnavailable } from 'http-errors';
    ${onDemand(`${CLOSE} throw new ServiceUnavailable('Failed', { cause: error });`)
      .replace('let producer;', 'const producer = make(); await producer.connect();')
      .replace(/if \(!producer\).*/, '')}
    ${QUEUES['a queue that catches']}
    ${route('await publish(order);')}`;

  expect(reportsOn({ 'main.js': code })).toEqual(['main.js no-defunct-producer-reuse']);
});

it('accepts a cached producer that a listener evicts when it disconnects', () => {
  const code = (listener: string) => `${KAFKAJS}
    import { Worker } from 'bullmq';
    const producers = new Map();
    async function producerFor(tenant) {
      let producer = producers.get(tenant);
      if (!producer) {
        producer = make();
        producer.on(producer.events.DISCONNECT, () => ${listener});
        await producer.connect();
        producers.set(tenant, producer);
      }
      return producer;
    }
    new Worker('orders', async ({ data: { tenant, record } }) => {
      const producer = await producerFor(tenant);
      try { const tx = await producer.transaction(); await tx.send(record); await tx.commit(); }
      catch (error) { await producer.disconnect(); throw error; }
    });`;

  expect(reportsOn({ 'main.js': code('producers.delete(tenant)') })).toEqual([]);
  expect(reportsOn({ 'main.js': code('console.warn(tenant)') })).toEqual([
    'main.js no-defunct-producer-reuse',
  ]);
});
