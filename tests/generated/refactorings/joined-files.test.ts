/* A service passes or fails alike, whether its parts stand in one file or in several. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { CALLERS, PUBLISHERS, QUEUES, script } from '../../harness/service-parts.ts';
import { apart, joined, reportsOn } from '../../harness/split-service.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';

const STATEMENTS = [
  'await publish(order);',
  'publish(order);',
  'await publish(order).catch(() => process.exit(1));',
  'try { await publish(order); } catch { await publish(order); }',
];

const ALL_CALLERS = {
  ...CALLERS,
  'a script': script,
  'a script that exits': (statement: string) => script(statement, '.catch(() => process.exit(1))'),
};

const namesIn = <Table extends object>(table: Table) =>
  fc.constantFrom(...(Object.keys(table) as (keyof Table)[]));
const services = await fc.sample(
  fc.tuple(namesIn(PUBLISHERS), namesIn(QUEUES), namesIn(ALL_CALLERS), fc.constantFrom(...STATEMENTS)),
  { seed: 1, numRuns: IS_EXHAUSTIVE ? 150 : 20 },
);

it.each(services)('the %s publisher behind %s, and %s with `%s`', (publisher, queue, caller, statement) => {
  const parts = {
    'publisher.js': PUBLISHERS[publisher],
    'queue.js': QUEUES[queue],
    'main.js': ALL_CALLERS[caller](statement),
  };
  const [inSeveral, inOne] = [reportsOn(apart(parts)), reportsOn(joined(parts))];

  expect(inSeveral.length > 0, `apart: ${inSeveral.join()}; joined: ${inOne.join()}`).toBe(inOne.length > 0);
});
