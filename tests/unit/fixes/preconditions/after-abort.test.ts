import { describe, expect, it } from 'vitest';
import { KAFKAJS, logged } from '../../../harness/fix-preludes.ts';
import {
  exportedRun,
  itWithholds,
  transactionWithHandler,
  offeredTextsOf,
} from '../../../harness/fixes/withheld.ts';
import { messagesOf } from '../../../harness/lint.ts';

describe('an abort', () => {
  it('is not skipped or guarded before code that announces it', () => {
    const code = `${KAFKAJS}\n${logged(exportedRun(transactionWithHandler("await tx.abort(); m.state = 'aborted'; throw e;")))}`;

    const [offer] = messagesOf(code, 'program.ts').flatMap(({ suggestions = [] }) => suggestions);

    expect(offer?.fix.text).toBe('if (!tx.isActive()) { throw e; } ');
  });

  itWithholds(
    'is not added where it would follow one that has failed',
    'require-transaction-end',
    exportedRun(transactionWithHandler('throw e;', 'await tx.send(m); await tx.abort();')),
    exportedRun(`${transactionWithHandler('throw e;', 'await tx.send(m);')} await tx.commit();`),
  );

  const retrying = (resend: string): string =>
    exportedRun(
      `for (let n = 0; n < 3; n++) { ${transactionWithHandler(`${resend} continue;`, 'await tx.send(m);')} await tx.commit(); return; } throw new Error('Not sent');`,
    ).replace('const tx =', 'const producer = make(); await producer.connect(); const tx =');
  itWithholds(
    'is not added where a resend hides what the next round does',
    'require-transaction-end',
    retrying('await tx.send(m).catch(console.warn);'),
    retrying(''),
  );

  it('is skipped on the line that it shares with other statements', () => {
    const code = `${KAFKAJS}\n${logged(exportedRun(`if (!m) return; ${transactionWithHandler('console.warn(e); await tx.abort().catch(console.warn); throw e;')}`))}`;

    expect(offeredTextsOf('no-abort-after-commit', code)).toEqual([
      expect.stringContaining('if (tx.isActive()) { await tx.abort().catch(console.warn); }'),
    ]);
  });
});
