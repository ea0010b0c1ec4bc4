// Runs the runners on the fake clients, with every error of the profiles. tests/system/broker runs them on a
// real broker.

import { createRequire } from 'node:module';
import { describe, expect, it } from 'vitest';
import { profileOf, type ErrorVariant } from '../../../src/clients/index.ts';
import { categoryOfError } from '../../../src/clients/overrides.ts';
import { categoryOf, type Operation } from '../../../src/taxonomy/index.ts';
import { errorOf } from '../../harness/oracle/fakes/error-of.ts';
import { fakes } from '../../harness/oracle/fakes/index.ts';
import { compiledProgram, plainProgram, type Program } from '../../harness/oracle/program.ts';
import { run } from '../../harness/oracle/run.ts';
import type { Fault, Trace } from '../../harness/oracle/trace.ts';
import { printed } from './printed.ts';
import { DIALECTS } from '../../harness/runner/programs.ts';
import { RUNNER_CLIENTS, RUNNER_SPECIFIER } from '../../harness/runner/runners.ts';

const require = createRequire(import.meta.url);

type Settled = PromiseSettledResult<unknown>;

const exportsOf = (program: Program) =>
  program.instantiate({ require, process, console }).exports as Readonly<Record<string, unknown>>;

const reasonOf = (result: Settled | undefined): unknown =>
  result?.status === 'rejected' ? result.reason : undefined;

/** Each call that reached the client, as `operation producer`, with `!` after one that failed. */
const callsOf = ({ events }: Trace): string[] =>
  events
    .filter(({ operation }) => operation !== 'create' && operation !== 'init')
    .map(({ operation, producer, outcome }) => `${operation} ${producer}${outcome === 'ok' ? '' : '!'}`);

describe.each(RUNNER_CLIENTS)('the runner for %s', async (client) => {
  const { head, send, sendOffsets } = DIALECTS[client];
  const profile = profileOf(client);
  const isLibrdkafka = client === 'confluent' || client === 'rdkafka';
  const runner = exportsOf(plainProgram('runner.cjs', await printed(client, 'cjs')));

  /** A program that starts the calls all at once; the result is how each of them settled. */
  function calling(...calls: readonly string[]) {
    const program = compiledProgram(
      'program.js',
      `${head}
      import { createTransactionRunner } from '${RUNNER_SPECIFIER}';
      const runner = createTransactionRunner(createProducer);
      const message = { topic: 'payments', partition: 0, offset: 41 };
      const value = 'an order';
      export const main = () => Promise.allSettled([${calls.join(', ')}]);`,
    );
    return async (...faults: Fault[]) => {
      const trace = await run(program, fakes, {
        faults,
        driver: {
          moduleOf: (specifier) => (specifier === RUNNER_SPECIFIER ? runner : undefined),
          drive: (exports, running) => void running.call('main', exports['main'] as () => unknown),
        },
      });
      expect(trace.entries.at(-1)?.outcome).toBe('returned');
      return { trace, calls: callsOf(trace), results: trace.entries.at(-1)?.value as Settled[] };
    };
  }

  const working = (body: string): string => `runner.run(async (transaction) => { ${body} })`;
  const PUBLISH = working(`await ${send}; return 'done';`);
  const DONE = { status: 'fulfilled', value: 'done' };

  const variantsOf = (operation: Operation): readonly ErrorVariant[] =>
    profile.variantsOf(operation, client === 'rdkafka' && operation === 'send' ? 'sync' : 'promise');
  const once = (operation: Operation, variant: ErrorVariant): Fault => ({
    operation,
    variant,
    occurrence: 1,
    repeats: 'once',
  });
  const fault = (operation: Operation, row: ErrorVariant['row']): Fault =>
    once(operation, variantsOf(operation).find((variant) => variant.row === row) as ErrorVariant);

  it('runs overlapping calls one after the other on one producer, and then closes it', async () => {
    const { calls, results } = await calling(PUBLISH, PUBLISH, 'runner.close()', PUBLISH)();

    expect(calls).toEqual(['begin 1', 'send 1', 'commit 1', 'begin 1', 'send 1', 'commit 1', 'close 1']);
    expect(results.slice(0, 2)).toEqual([DONE, DONE]);
    expect(reasonOf(results[3])).toEqual(new Error('The transaction runner is closed'));
  });

  it('creates no producer before it is needed', async () => {
    expect((await calling('runner.close()')()).trace.events).toEqual([]);
  });

  it('accepts work that sends nothing', async () => {
    expect((await calling(working(`return 'done';`), PUBLISH)()).results).toEqual([DONE, DONE]);
  });

  it('aborts after an error of the work, rejects with that error, and keeps the producer unless it retries unseen', async () => {
    const { calls, results } = await calling(working(`await ${send}; throw 'own';`), PUBLISH)();

    const next = isLibrdkafka
      ? ['close 1', 'begin 2', 'send 2', 'commit 2']
      : ['begin 1', 'send 1', 'commit 1'];

    expect(calls).toEqual(['begin 1', 'send 1', 'abort 1', ...next]);
    expect(results).toEqual([{ status: 'rejected', reason: 'own' }, DONE]);
  });

  it('shows a failed abort on the error of the work and goes on, whatever the abort raises', async () => {
    const program = calling(working(`await ${send}; throw new Error('own');`), PUBLISH);
    for (const variant of variantsOf('abort')) {
      const { trace, results } = await program(once('abort', variant));
      const abort = trace.events.findLast(({ operation }) => operation === 'abort');
      const reason = reasonOf(results[0]) as { abortError?: unknown };
      const mayBeCommitted = isLibrdkafka && variant.row === 'InvalidTxnStateException';

      expect(reason, variant.row).toMatchObject(
        mayBeCommitted ? { outcome: 'in-doubt', cause: { message: 'own' } } : { message: 'own' },
      );
      expect(reason.abortError, variant.row).toBe(abort?.error);
      expect(results[1], variant.row).toEqual(DONE);
    }
  });

  it.each([`'own'`, `Object.freeze(new Error('own'))`])('wraps %s to show a failed abort', async (thrown) => {
    const { results } = await calling(working(`await ${send}; throw ${thrown};`))(
      fault('abort', 'InvalidProducerEpochException'),
    );

    expect(reasonOf(results[0])).toMatchObject({ operation: 'abort', outcome: 'aborted' });
    expect(reasonOf(results[0])).toHaveProperty('abortError');
  });

  it('leaves the failure of a call that nobody awaits unhandled', async () => {
    const { trace, results } = await calling(`void ${working(`throw 'own';`)}`, PUBLISH)();

    expect(trace.unhandled).toEqual(['own']);
    expect(results[1]).toEqual(DONE);
  });

  if (client === 'confluent') {
    it('leaves the messages as they are, to be sent again', async () => {
      const messages = [{ value: 'an order', headers: { source: 'web' } }];
      const { results } = await calling(
        working(`const record = { topic: 'orders', messages: ${JSON.stringify(messages)} };
          await transaction.send(record);
          await transaction.sendBatch({ topicMessages: [record] });
          return record.messages;`),
      )();

      expect(results).toEqual([{ status: 'fulfilled', value: messages }]);
    });
  }

  if (client === 'kafkajs') {
    it('finds the error that version 1 has wrapped', () => {
      const TransactionError = runner['TransactionError'] as new (...args: unknown[]) => { category: string };

      expect(new TransactionError('send', { originalError: { code: 29 } }).category).toBe(
        'invalid-configuration',
      );
    });
  }

  it('calls a record that is too large application-recoverable', async () => {
    const { results } = await calling(PUBLISH)(
      fault(client === 'rdkafka' ? 'commit' : 'send', 'RecordTooLargeException'),
    );

    expect(reasonOf(results[0])).toMatchObject({ category: 'application-recoverable', outcome: 'aborted' });
  });

  it.each([
    ['catches its error', `try { await ${send}; } catch {}`],
    ['does not wait for it', `(async () => ${send})().catch(() => {});`],
    ['throws an error of its own instead', `try { await ${send}; } catch { throw 'own'; }`],
  ])('does not commit after a failed send if the work %s', async (_, body) => {
    const { calls, results } = await calling(
      working(body),
      PUBLISH,
    )(fault('send', 'RecordTooLargeException'));

    expect(calls).toEqual(['begin 1', 'send 1!', 'abort 1', 'close 1', 'begin 2', 'send 2', 'commit 2']);
    expect(reasonOf(results[0])).toMatchObject({ name: 'TransactionError', operation: 'send' });
  });

  it('refuses a send after the work has ended', async () => {
    const late = `runner.run((transaction) => transaction).then((transaction) => ${send})`;
    const { calls, results } = await calling(late, PUBLISH)();

    expect(calls.filter((call) => call.startsWith('send'))).toHaveLength(1);
    expect(reasonOf(results[0])).toEqual(new Error('The transaction was used after its work had ended'));
  });

  it('refuses a producer that it has discarded', async () => {
    const program = calling(`(async () => {
      const producer = createProducer();
      const runner = createTransactionRunner(() => producer);
      await ${PUBLISH}.catch(() => {});
      await ${PUBLISH};
    })()`);
    const { results } = await program(fault('send', 'RecordTooLargeException'));

    expect(reasonOf(results[0])).toEqual(new Error('createProducer must return a new producer'));
  });

  it('resumes a commit that timed out if the client can, and is otherwise in doubt', async () => {
    const timeOut = variantsOf('commit').findLast(
      ({ row, layers: [{ fields }] }) =>
        row === 'TimeoutException' && fields['isTxnRequiresAbort'] !== true && fields['code'] !== 7,
    ) as ErrorVariant;
    const program = calling(PUBLISH);
    const brief = await program(once('commit', timeOut));
    const lasting = await program({ ...once('commit', timeOut), repeats: 'always' });

    expect(brief.results[0]?.status).toBe(profile.behaviour.resumesCommit ? 'fulfilled' : 'rejected');
    expect(reasonOf(lasting.results[0])).toMatchObject({
      category: 'producer-retriable',
      outcome: 'in-doubt',
    });
    expect(lasting.calls).not.toContain('abort 1');
  });

  const operations = [
    ...(profile.behaviour.initialisedBy === 'begin' ? [] : ['init' as const]),
    ...(['begin', 'send', 'sendOffsets', 'commit'] as const),
  ];

  it.each(operations)('commits or reports the cause, and goes on, whatever %s raises', async (operation) => {
    const program = calling(working(`await ${send}; ${sendOffsets} return 'done';`), PUBLISH);
    for (const variant of variantsOf(operation)) {
      const { trace, calls, results } = await program(once(operation, variant));
      const failed = trace.events.find(({ outcome }) => outcome === 'failed');
      const isCommitted = calls.filter((call) => /^commit \d$/.test(call)).length === 2;

      expect(failed, variant.row).toBeDefined();
      expect(results[1], variant.row).toEqual(DONE);
      expect(trace.unhandled, variant.row).toEqual([]);
      if (isCommitted) {
        expect(results[0], variant.row).toEqual(DONE);
      } else {
        const { abortError, cause } = reasonOf(results[0]) as Record<string, { code?: number } | undefined>;
        const mayBeCommitted = isLibrdkafka && abortError?.code === 48 && cause?.code === 48;
        const isAborted =
          !mayBeCommitted && (operation !== 'commit' || calls.some((call) => call.startsWith('abort')));

        expect(calls.at(-1), variant.row).toBe('commit 2');
        expect(reasonOf(results[0]), variant.row).toMatchObject({
          cause: failed?.error,
          outcome: isAborted ? 'aborted' : 'in-doubt',
        });
      }
    }
  });

  it.each(operations)('gives each error of %s its category', (operation) => {
    const TransactionError = runner['TransactionError'] as new (...args: unknown[]) => { category: string };
    const variants = variantsOf(operation);
    const looksOf = ({ layers, inner }: ErrorVariant): string => JSON.stringify(inner?.slice(-1) ?? layers);
    const wrong = variants
      .filter(({ row }) => row !== 'local')
      .flatMap((variant) => {
        const { category } = new TransactionError(operation, errorOf(client, variant), 'aborted');
        // Rows that look the same cannot be told apart, and a client may flag an error with another category
        // than its row's.
        const allowed: string[] = variants
          .filter((other) => looksOf(other) === looksOf(variant))
          .flatMap((other) => [
            categoryOfError(profile.id, other, operation),
            categoryOf(other.row === 'local' ? 'unknown' : other.row, operation),
          ]);
        // Neither a missing coordinator nor denied access can be assumed.
        if (looksOf(variant).includes('GroupCoordinatorNotFound')) {
          return category === 'application-recoverable' ? [] : [variant.row];
        }
        return allowed.includes(category) ? [] : [`${variant.row}: ${category}`];
      });

    expect(wrong).toEqual([]);
  });
});
