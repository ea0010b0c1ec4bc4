import { describe, expect, it } from 'vitest';
import { checked } from '../../../harness/checked.ts';
import { CONSUMER, supervised } from '../../../harness/fix-preludes.ts';
import { exportedRun, itWithholds } from '../../../harness/fixes/withheld.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const SWALLOWS = 'try { await write(m); } catch (e) { console.warn(e); }';

describe('a rethrow is withheld', () => {
  const RULE = 'require-application-recoverable-path';
  const harmless = supervised(exportedRun(SWALLOWS));

  itWithholds(
    'where it would skip a clean-up',
    RULE,
    supervised(exportedRun(`const timer = setInterval(library.beat); ${SWALLOWS} clearInterval(timer);`)),
    supervised(
      exportedRun(`const timer = setInterval(library.beat); ${SWALLOWS} finally { clearInterval(timer); }`),
    ),
  );
  itWithholds(
    'where it would end a stream',
    RULE,
    `import { mergeMap } from 'rxjs';
    library.orders.pipe(mergeMap(async (m) => { ${SWALLOWS} })).subscribe({ error: () => process.exit(1) });`,
    harmless,
  );
  itWithholds(
    'where a comment says that the error is meant to end',
    RULE,
    harmless.replace('console.warn(e);', 'console.warn(e); /* best effort */'),
    harmless,
  );

  const consuming = (wait: string): string =>
    `${CONSUMER}.run({ async eachMessage(m) { ${SWALLOWS.replace('(m);', `(m); await ${wait};`)} } });`;
  itWithholds(
    'where a record would be delivered again for an error of other code',
    RULE,
    consuming('classify(m)'),
    consuming('new Promise((resolve) => setTimeout(resolve, 10))'),
  );

  it('around the runner, whose new producer would repeat a commit in doubt', async () => {
    const code = `import { Kafka } from 'kafkajs';
import { createTransactionRunner } from './runner.js';
const kafka = new Kafka({});
const runner = createTransactionRunner(() => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 }));
await kafka.consumer({ groupId: 'g' }).run({
  autoCommit: false,
  async eachMessage({ topic, partition, message }) {
    const partitions = [{ partition, offset: (BigInt(message.offset) + 1n).toString() }];
    try {
      await runner.run((tx) => tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions }] }));
    } catch (e) {
      console.warn(e);
    }
  },
});`;
    const { out } = await invoked(['runner', '--client', 'kafkajs'], project({}));
    const { reports } = await checked(project({ 'a.ts': code, 'runner.ts': out }));

    expect(reports).toMatchObject([{ rule: 'require-rewind-after-abort', suggestions: [] }]);
  });
});
