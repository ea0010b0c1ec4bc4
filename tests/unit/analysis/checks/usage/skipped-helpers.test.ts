import { describe } from 'vitest';
import { fastifyRoute } from '../../../../harness/programs/kafkajs.ts';
import { itTellsApart, twins } from '../../../../harness/twins.ts';

describe('a helper before the transaction', () => {
  const helper = (name: string) => (body: string) =>
    fastifyRoute(
      `await producer.connect(); async function ${name}() { ${body} }`,
      `await ${name}();`,
      'process.exit(1);',
    );
  const pausing = (name: string, body: string) =>
    `import { setTimeout as sleep } from 'node:timers/promises'; const held = new Set(), queue = [];
    ${helper(name)(body)}`;
  const refusing = (method: string) =>
    `if (!(await db.jobs.${method}({ id: 1 }))) throw new Error('refused');`;

  itTellsApart('no-concurrent-transactions', [
    twins(
      "one with a lock's name that only reads",
      helper('acquire'),
      "return db.query('SELECT 1');",
      "await db.insert('running');",
    ),
    twins('one that throws after a check', helper('claimJob'), refusing('compare'), refusing('update')),
    twins(
      "one with a lock's name that does not poll",
      helper('acquire'),
      'await db.get();',
      'while (await db.get());',
    ),
    twins(
      'one that updates a hash',
      helper('claimJob'),
      "if (!db.hmac().update('body')) throw new Error('refused');",
      refusing('update'),
    ),
    twins(
      "one with a lock's name that only validates",
      helper('assertNotLocked'),
      "if (process.env.READ_ONLY) throw new Error('locked');",
      refusing('get'),
    ),
    twins(
      'one that pauses without polling shared state',
      (loop) => pausing('prepare', `${loop} await sleep(5); held.add('orders');`),
      'for (let round = 0; round < 30; round++)',
      "while (held.has('orders'))",
    ),
    [
      'one that drains a queue instead of waiting in it',
      pausing('flush', 'queue.push(5); while (queue.length) await sleep(queue.shift());'),
      pausing('acquire', 'const me = Symbol(); queue.push(me); while (queue[0] !== me) await sleep(5);'),
    ],
    twins(
      'one that updates a row, and throws if it is missing',
      (name) => helper(name)(refusing('findByIdAndUpdate')),
      'updateOrder',
      'claimOrder',
    ),
    // knownFalse: only a name tells an update that claims a row from any other update.
    twins(
      'one that claims a row under another name',
      helper('prepare'),
      refusing('findOne'),
      refusing('updateMany'),
      'correct',
    ),
    twins('one that fills a cache', helper('claimJob'), refusing('set'), refusing('incr')),
    twins('one that throws after a read', helper('claimJob'), refusing('findOne'), refusing('updateMany')),
    twins(
      'one that writes and tests nothing',
      helper('claimJob'),
      'await db.jobs.updateMany({});',
      refusing('findOneAndUpdate'),
    ),
  ]);
});
