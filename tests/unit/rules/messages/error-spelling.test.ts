import { describe, expect, it } from 'vitest';
import { RESUMABLE_TESTS } from '../../../../src/rules/messages/error-spelling.ts';
import { confluent, platformatic, rdkafka } from '../../../harness/client-preludes.ts';
import { lint } from '../../../harness/lint.ts';

describe('the test for a commit that may be repeated', () => {
  it.each([
    ['confluent', confluent, 'const tx = await producer.transaction();', 'tx.commit()'],
    ['rdkafka', rdkafka, 'await begin();', 'commit()'],
    ['platformatic', platformatic, 'const tx = await producer.beginTransaction();', 'tx.commit()'],
  ] as const)(
    'is passed by a timeout of %s, and by no error that forbids it',
    (client, program, begin, commit) => {
      const handling = (action: string): string[] =>
        lint(
          program(`export async function publish(record) { ${begin}
          try { await ${commit}; } catch (error) { if (${RESUMABLE_TESTS[client] ?? ''}) return await ${action}; throw error; }
        }`),
          'program.mjs',
        ).map(({ rule }) => rule);

      expect(handling(commit)).toEqual([]);
      expect(handling(commit.replace('commit', 'abort'))).toEqual(['no-abort-after-commit']);
    },
  );
});
