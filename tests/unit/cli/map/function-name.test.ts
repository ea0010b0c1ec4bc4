import { expect, it } from 'vitest';
import { mapOf } from '../../../harness/map/map-of.ts';

const BODY = '{ const tx = await producer.transaction(); await tx.commit(); }';

it.each([
  ['publish', `export const publish = async () => ${BODY};`],
  ['Outbox.publish', `export class Outbox { async publish() ${BODY} }`],
  ['Outbox.[kPublish]', `const kPublish = Symbol(); export class Outbox { async [kPublish]() ${BODY} }`],
  ['publish', `module.exports.publish = async function () ${BODY};`],
  ['start', `export function start(app) { app.post('/', async () => ${BODY}); }`],
  [undefined, BODY],
])('names the function %s in %s', (name, code) => {
  const head =
    "import { Kafka } from 'kafkajs'; const producer = new Kafka({}).producer({ transactionalId: 't' });";

  expect(mapOf(`${head}\n${code}`, 'a.js').tables.map(({ within }) => within)).toEqual([name]);
});
