import { expect, it } from 'vitest';
import { SHARED_PRODUCER } from '../../../harness/programs/kafkajs.ts';
import { strictRulesIn } from '../../../harness/reports.ts';
import { transaction } from '../../../harness/twins.ts';

const KEPT = 'no-unrecovered-producer';

const publisher = (imports: string, handler: string): string => `${imports} ${SHARED_PRODUCER}
  export async function publish(messages) { try { ${transaction()} } catch (error) { ${handler} } }`;

it.each([
  ["export async function watch() { console.error(await once(events, 'failed')); }", [KEPT]],
  ["async function watch() { console.error(await once(events, 'failed')); } void watch();", [KEPT]],
  ["once(events, 'failed').then(([error]) => console.error(error));", [KEPT]],
  ["async function watch() { await once(events, 'failed'); process.exit(1); } void watch();", []],
  ["async function watch() { throw (await once(events, 'failed'))[0]; } void watch();", []],
  ["async function watch() { await once(events, 'failed'); } await watch(); process.exit(1);", []],
  ["once(events, 'failed').then(() => process.exit(1));", []],
  ["const stop = () => process.exit(1); once(events, 'failed').then(stop);", []],
  ["await once(events, 'failed'); process.exit(1);", []],
])('judges the code after `events.once` in `%s`', (waiter, rules) => {
  const imports = "import { EventEmitter, once } from 'node:events'; const events = new EventEmitter();";

  expect(strictRulesIn(`${publisher(imports, "events.emit('failed', error);")} ${waiter}`)).toEqual(rules);
});
