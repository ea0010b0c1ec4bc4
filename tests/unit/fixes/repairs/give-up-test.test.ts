import { expect, it } from 'vitest';
import { offerWithHelper } from '../../../harness/fixes/first-offer.ts';

const ATTEMPT = 'try { await tx.abort(); break; } catch';

it.each([
  `do { ${ATTEMPT} {} } while (Date.now() < deadline); if (Date.now() >= deadline) process.exit(1);`,
  `for (let n = 0; ; n++) { ${ATTEMPT} (e) { if (Date.now() > deadline) process.exit(1); if (n >= 3) throw e; } }`,
  `let wait = 1; while (wait < 99) { ${ATTEMPT} { wait *= 2; } } if (wait >= 99) process.exit(1);`,
  `const all = []; do { ${ATTEMPT} (e) { all.push(e); } } while (all.length < 3); if (all.length === 3) process.exit(1);`,
])('does not leave the exit unreachable: %s', (abort) => {
  const { summary, output } = offerWithHelper('', 'await tx.send(record);', abort) ?? {};

  expect(summary, output).toMatch(/^none/);
});

it('exits after the only attempt if the handler tested the deadline', () => {
  const abort = `for (;;) { ${ATTEMPT} { if (Date.now() > deadline) process.exit(1); } }`;

  expect(offerWithHelper('', 'await tx.send(record);', abort)?.output).toContain(
    'try { await tx.abort(); } catch { process.exit(1); }',
  );
});

it('keeps a counter that is compared with a constant', () => {
  const helper = `import { MAX } from 'config';
async function send(tx, record, n = 0) {
  if (n === MAX) console.warn('last');
  try { await tx.send(record); } catch (error) { if (n >= MAX) throw error; return send(tx, record, n + 1); }
}`;
  const output = offerWithHelper(helper, 'await send(tx, record);')?.output;

  expect(output).toContain('n === MAX');
  expect(output).not.toContain('n + 1');
});
