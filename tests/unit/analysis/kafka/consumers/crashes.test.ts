import { describe, expect, it } from 'vitest';
import { consumerProgram } from '../../../../harness/consumer-program.ts';
import { lint } from '../../../../harness/lint.ts';
import { itTellsApart } from '../../../../harness/twins.ts';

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
