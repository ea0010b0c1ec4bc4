/* What a model does with the methods, arguments and listeners beyond its main function. */
import { describe } from 'vitest';
import { ABORT, HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const PRELUDE = `${KAFKAJS}
import Bluebird from 'bluebird';
import { handleAll, retry as retryPolicy } from 'cockatiel';
import pMap from 'p-map';
import PQueue from 'p-queue';
import pRetry from 'p-retry';
import { defer, retry } from 'rxjs';
let producer = make();
await producer.connect();`;

const SEND = "tx.send({ topic: 't', messages })";
const publishing = (work: string): string =>
  `${PRELUDE}\nexport async function write(messages) { ${transaction(work)} }`;

describe('a method that a model does not know', () => {
  itTellsApart(
    'no-abort-after-commit',
    [
      twins(
        'a mistake after it',
        (handler) => `${PRELUDE}
        export async function write() {
          const tx = await producer.transaction();
          retryPolicy(handleAll, {}).onSomethingNew(console.log);
          try { await tx.commit(); } catch (error) {
            ${handler} throw error; }
        }`,
        `${HERE} ${ABORT}`,
        '',
      ),
    ],
    ['require-transaction-end'],
  );
});

describe('a function that a model would not call', () => {
  itTellsApart(
    'no-commit-after-failed-send',
    [
      twins(
        'a handler without a filter',
        (args) => publishing(`await Bluebird.try(() => ${SEND}).catch(${args});`),
        `${HERE} () => {}`,
        'RangeError, () => {}',
      ),
    ],
    ['require-application-recoverable-path'],
  );
  itTellsApart(
    'no-transactional-send-retry',
    [
      twins(
        'an unknown option that changes nothing',
        (hook) =>
          publishing(`${HERE} await pRetry(() => ${SEND}, { beforeEachAttempt: () => { ${hook} } });`),
        'console.log(1);',
        'messages = [];',
      ),
      twins(
        'a retry that toPromise() subscribes to',
        (operators) => publishing(`${HERE} await defer(() => ${SEND}).pipe(${operators}).toPromise();`),
        'retry(2)',
        '',
      ),
      twins(
        'a send that Reflect.apply repeats',
        (again) =>
          publishing(`const send = () => ${SEND}; ${HERE} try { await send(); } catch (error) { ${again} }`),
        'await Reflect.apply(send, null, []);',
        'throw error;',
      ),
    ],
    ['no-futile-retry'],
  );
});

describe('the listeners of a cockatiel policy', () => {
  itTellsApart(
    'no-futile-retry',
    [
      twins(
        'a listener that keeps the producer',
        (body) => `${PRELUDE}
      const policy = retryPolicy(handleAll, { maxAttempts: 2 });
      policy.onRetry(() => { ${body} });
      export const write = (messages) => ${HERE} policy.execute(async () => { ${transaction()} });`,
        'console.log(1);',
        'producer = make(); producer.connect();',
      ),
    ],
    ['no-replay-after-commit'],
  );
});

describe('queues and maps', () => {
  const queued = (wait: string): string =>
    publishing(`const queue = new PQueue(); let failure;
    ${HERE} queue.add(async () => { try { await ${SEND}; } catch (error) { failure = error; } });
    ${wait} if (failure) throw failure;`);

  itTellsApart('no-floating-transaction-call', [
    twins('a task that nothing waits for', queued, '', 'await queue.onIdle();'),
  ]);
  itTellsApart('no-concurrent-transactions', [
    ...['pMap', 'Bluebird.map'].flatMap((map) =>
      ['', ', { concurrency: 3 }'].map((options) =>
        twins(
          `${map}(batches, write${options})`,
          (given) => `${PRELUDE}
          async function write(messages) { ${HERE} ${transaction()} }
          export const writeAll = (batches) => ${map}(batches, (batch) => write(batch)${given});`,
          options,
          ', { concurrency: 1 }',
        ),
      ),
    ),
  ]);
});
