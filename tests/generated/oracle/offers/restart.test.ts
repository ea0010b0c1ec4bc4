// Runs the programs of tests/unit/fixes/repairs/restart.js.diff before and after their autofix, with a
// producer whose sends time out. A send that has timed out may have been written.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';

type Fault = 'written' | 'dropped' | 'fenced abort';

const CASES = readFileSync(
  path.join(import.meta.dirname, '../../../unit/fixes/repairs/restart.js.diff'),
  'utf8',
)
  .split(/^## /m)
  .map((text) => text.split('\n'))
  .filter(
    ([, tier, ...lines]) =>
      tier === '# autofix' && lines.some((line) => line.includes('publish(producer, record)')),
  )
  .map(([name = '', , ...lines]) => {
    const diff = lines.join('\n');
    return {
      name,
      before: diff.replaceAll(/^\+.*\n|^[- ]/gm, ''),
      after: diff.replaceAll(/^-.*\n|^[+ ]/gm, ''),
    };
  });

/** Whether `publish` resolves, and how many copies of its record are committed. */
async function play(code: string, faults: readonly Fault[]): Promise<{ resolves: boolean; copies: number }> {
  const timeouts = faults.filter((fault) => fault !== 'fenced abort');
  let pending: number | undefined;
  let copies = 0;
  const failure = (name: string): Promise<never> => Promise.reject(Object.assign(new Error(name), { name }));
  const inTransaction = (act: (count: number) => Promise<void> | undefined) => async (): Promise<void> =>
    pending === undefined ? failure('IllegalStateException') : act(pending);
  const producer = {
    async beginTransaction(): Promise<void> {
      if (pending !== undefined) await failure('IllegalStateException');
      pending = 0;
    },
    send: inTransaction((count) => {
      const fault = timeouts.shift();
      pending = fault === 'dropped' ? count : count + 1;
      return fault && failure('TimeoutException');
    }),
    commitTransaction: inTransaction((count) => void ([copies, pending] = [count, undefined])),
    abortTransaction: inTransaction(() =>
      faults.includes('fenced abort') ? failure('ProducerFencedException') : (pending = undefined),
    ),
    close: () => Promise.resolve(),
  };
  const script = `${code.replaceAll(/^import .*|^export /gm, '')}\npublish(producer, { key: 'a' });`;
  const globals = {
    producer,
    sleep: () => undefined,
    setTimeout: queueMicrotask,
    console: { warn: () => undefined },
  };
  const resolves = await (runInNewContext(script, globals) as Promise<unknown>).then(
    () => true,
    () => false,
  );
  return { resolves, copies };
}

it('has the programs of each shape', () => {
  expect(CASES.length).toBeGreaterThan(12);
});

it.each(CASES)('commits the record once: $name', async ({ before, after }) => {
  const ONCE = { resolves: true, copies: 1 };
  const REJECTED = { resolves: false, copies: 0 };

  expect(await play(before, ['written'])).toEqual({ resolves: true, copies: 2 });
  expect(await play(after, [])).toEqual(ONCE);
  expect(await play(after, ['written', 'fenced abort'])).toEqual(REJECTED);
  for (const fault of ['written', 'dropped'] as const) {
    for (let count = 1; count <= 5; count++) {
      const faults = Array<Fault>(count).fill(fault);
      const { resolves } = await play(before, faults);

      expect(await play(after, faults), `${count} × ${fault}`).toEqual(resolves ? ONCE : REJECTED);
    }
  }
});
