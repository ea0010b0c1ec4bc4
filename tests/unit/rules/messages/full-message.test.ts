import { describe, expect, it } from 'vitest';
import { checked } from '../../../harness/checked.ts';
import { confluent, kafkajs } from '../../../harness/client-preludes.ts';
import { replacementAdvice } from '../../../harness/main-rules.ts';
import { swallowingPublisher } from '../../../harness/programs/java-api.ts';
import { project } from '../../../harness/temporary-project.ts';

const ALWAYS = 'After any error, even from the begin or the abort,';

const THIRD_RULE = 'require-application-recoverable-path';
const SWALLOWS = swallowingPublisher('const tx = await producer.transaction();', 'await tx.commit();');

describe('a message that names another file', () => {
  async function messageWithHelperIn(folder: string): Promise<string | undefined> {
    const { reports } = await checked(
      project({
        [`${folder}/end.js`]: 'export async function end(tx) { await tx.commit(); }',
        'a.js': `import { end } from './${folder}/end.js';${kafkajs(SWALLOWS.replace('tx.commit()', 'end(tx)'))}`,
      }),
    );
    return reports.find(({ rule }) => rule === THIRD_RULE)?.message;
  }

  it('has its path', async () => {
    expect(await messageWithHelperIn('lib')).toContain('from `commit()` (lib/end.js:1)');
  });

  it('has only its name if the path would make the message too long', async () => {
    expect(await messageWithHelperIn('long-folder/'.repeat(10) + 'lib')).toContain(
      'from `commit()` (end.js:1)',
    );
  });
});

it('leaves out the category of the error, and no step, if a message is still too long', async () => {
  const helper = 'order-events-and-payment-events-transaction-helpers.js';
  const { reports } = await checked(
    project({
      [helper]: 'export const end = (tx) => tx.commit();',
      'publish.js': `import { end } from './${helper}'; ${confluent(`
        export async function publish(record) {
          const tx = await producer.transaction();
          try {
            await tx.send(record);
            await end(tx);
          } catch (error) {
            await tx.abort();
            throw error;
          }
        }`)}`,
    }),
  );

  expect(reports.find(({ rule }) => rule === 'no-abort-after-commit')?.message).toBe(
    `The commit at ${helper}:1 may have succeeded despite ERR__TIMED_OUT, and this abort cannot undo it. Catch the abort's own error, and still rethrow the commit's error. ${ALWAYS} ${replacementAdvice('disconnect')}`,
  );
});
