/* The ways in which a program ends a path, other than `process.exit()`. */
import { describe } from 'vitest';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

describe('a handler that never gets to the commit', () => {
  const script = (setUp: string, inHandler: string) => (piece: string) =>
    `${KAFKAJS}
import { log, terminate } from 'platform';
${setUp}
const producer = make();
await producer.connect();
const tx = await producer.transaction();
try { await tx.send({ topic: 't', messages: [] }); } catch (error) { ${HERE} ${inHandler} }
await tx.commit();`.replace('PIECE', piece);
  const typed = (name: string, setUp: string, call = 'halt();') =>
    twins(name, script(setUp, call), 'void', 'never');

  itTellsApart('no-commit-after-failed-send', [
    typed('a typed variable', 'declare const halt: () => PIECE;'),
    typed('a declared function', 'declare function halt(): PIECE;'),
    typed('a function that calls a package', 'function halt(): PIECE { terminate(); }'),
    typed('a JSDoc type', '/** @returns {PIECE} */ function halt() { terminate(); }'),
    typed(
      'a method of an interface',
      'interface Host { halt(): PIECE } declare const host: Host;',
      'host.halt();',
    ),
    twins(
      'a promise that is not awaited',
      script('declare const halt: () => Promise<never>;', 'PIECE halt();'),
      'void',
      'await',
    ),
    twins('a function of Deno', script('', 'Deno.PIECE(1);'), 'inspect', 'exit'),
    twins(
      'a flush',
      script('', 'await new Promise((resolve) => log.flush(PIECE));'),
      'resolve',
      '() => process.exit(1)',
    ),
    twins(
      'a wait for an event',
      script('', 'await new Promise(PIECE);'),
      "(resolve) => log.on('finish', resolve)",
      "() => log.on('finish', () => process.exit(1))",
    ),
  ]);
});
