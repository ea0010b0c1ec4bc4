/* The ways in which a program ends a path, other than `process.exit()`. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { consumerProgram } from '../../../../harness/consumer-program.js';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.js';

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

describe('a CRASH listener', () => {
  const NO_RETRIES = 'retry: { retries: 0 }';
  const EXIT = '() => process.exit(1)';
  const UNLESS_RESTARTED = '({ payload }) => { if (!payload.restart) process.exit(1); }';
  const program = (settings: string, listener: string, handler: { inHandler?: string } = {}) =>
    consumerProgram({ settings, ...handler, after: `input.on(input.events.CRASH, ${listener});` });
  const tooLate = (name: string, settings: string, listener: string): [string, string, string] => [
    name,
    program(settings, listener),
    program(settings, listener, { inHandler: 'process.exit(1);' }),
  ];

  itTellsApart('no-defunct-producer-reuse', [
    tooLate('an exit with a consumer that retries', '', EXIT),
    tooLate('an exit with a consumer that does not retry', NO_RETRIES, EXIT),
    tooLate('a listener that only sets the exit code', NO_RETRIES, '() => { process.exitCode = 1; }'),
    tooLate('a listener that only logs', NO_RETRIES, 'console.error'),
    tooLate('a listener that lets the consumer restart', NO_RETRIES, UNLESS_RESTARTED),
    tooLate(
      'an exit with a consumer that never restarts',
      'retry: { retries: 0, restartOnFailure: async () => false }',
      UNLESS_RESTARTED,
    ),
  ]);

  it('gets a help that says where to exit, and why', () => {
    expect(lint(program(NO_RETRIES, EXIT), 'main.js').map(({ message }) => message)).toEqual([
      expect.stringContaining(
        'After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process. Exit in the handler: a CRASH listener runs too late.',
      ),
    ]);
  });
});
