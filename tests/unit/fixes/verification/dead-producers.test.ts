import { describe, expect, it } from 'vitest';
import { CONSUMER, supervised } from '../../../harness/fix-preludes.js';
import { firstOfferOf } from '../../../harness/fixes/first-offer.js';
import { exportedRun, itWithholds, transactionWithHandler } from '../../../harness/fixes/withheld.js';
import { REPLACEABLE_KAFKAJS } from '../../../harness/programs/kafkajs.js';

const SWALLOWS = 'try { await write(m); } catch (e) { console.warn(e); }';
const ABORTS = 'await tx.abort(); throw e;';

describe('the last report about a producer that stays broken is removed only by an editor fix', () => {
  const RULE = 'no-abort-after-commit';
  const late = exportedRun(transactionWithHandler(ABORTS));
  const service = `export class Orders {
    producer = make();
    async place(m) { ${transactionWithHandler(ABORTS, undefined, 'this.')} }
  }`;

  itWithholds(
    'from a module that keeps it',
    RULE,
    `producer.on('producer.connect', library.log); ${late}`,
    supervised(late),
  );
  itWithholds(
    'from a class whose instance the file keeps',
    RULE,
    `${service.replace('make();', 'make(); plain = (m) => this.producer.send(m);')} export default new Orders();`,
    service,
  );
  const factory = `export const open = (producer: import('kafkajs').Producer) => ({
    async place(m) { ${transactionWithHandler(ABORTS)} },
  });`;
  itWithholds(
    'from a factory to which the file passes it',
    RULE,
    `${factory.replace('export ', '')} export const orders = open(make());`,
    factory,
  );
  itWithholds(
    'from the callback of an unknown consumer',
    'require-application-recoverable-path',
    `library.consumer.run({ async eachMessage(m) { ${SWALLOWS} } });`,
    `${CONSUMER}.run({ async eachMessage(m) { ${SWALLOWS} } });`,
  );
});

it.each([
  ['the handler', 'producer = undefined;', 'unsafe: Abort only if `tx.isActive()`.'],
  [
    'a flag',
    'isBroken = true;',
    'editor: Abort only if `tx.isActive()`. Check that your recovery code also runs after these errors.',
  ],
  [
    'a listener',
    "events.emit('broken');",
    'editor: Abort only if `tx.isActive()`. Check that your recovery code also runs after these errors.',
  ],
  [
    'nothing',
    '',
    'editor: Abort only if `tx.isActive()`. The fix does not replace a broken producer, so check that the process exits after the error.',
  ],
])('describes what is left to do if %s replaces the producer', (_, reaction, summary) => {
  const code = `${REPLACEABLE_KAFKAJS}
import { EventEmitter } from 'node:events';
const events = new EventEmitter();
events.on('broken', () => { producer = undefined; });
let isBroken = false;
export async function save(record) {
  if (!producer || isBroken) { producer = create(); isBroken = false; await producer.connect(); }
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    await tx.abort().catch(console.warn);
    ${reaction}
    return false;
  }
}`;

  expect(firstOfferOf(code, /after-commit/)?.summary).toBe(summary);
});
