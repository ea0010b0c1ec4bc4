import { expect, it } from 'vitest';
import { inTransaction, KAFKAJS, supervised } from '../../../harness/fix-preludes.ts';
import { offersOf } from '../../../harness/offered.ts';

it.each([
  ['const nap = (ms) => new Promise((resolve) => setTimeout(resolve, ms));', 'nap', false],
  ["import { setTimeout as nap } from 'node:timers/promises';", 'nap', false],
  ['const delay = (ms) => library.reschedule(ms);', 'delay', true],
])(
  'removes a wait between attempts only if it calls nothing but a timer: %s',
  (declaration, name, isKept) => {
    const loop = `for (;;) { try { await tx.send(m); break; } catch (e) { await ${name}(100); } }`;
    const [{ output } = { output: loop }] = offersOf(
      `${KAFKAJS}\n${declaration}\n${supervised(inTransaction(loop))}`,
      'program.ts',
      /send-retry/,
    );

    expect(output).not.toContain('for (;;)');
    expect(output.includes(`${name}(100)`)).toBe(isKept);
  },
);
