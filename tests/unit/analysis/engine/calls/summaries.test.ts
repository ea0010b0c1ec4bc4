/* Summaries only save work: a program has the same findings with and without them. */
import type { TSESTree } from '@typescript-eslint/utils';
import { describe, expect, it } from 'vitest';
import { findingsOf } from '../../../../../src/analysis/results/findings/findings.ts';
import { runChecks, type Environment } from '../../../../../src/analysis/results/runs/run-checks.ts';
import type { Finding } from '../../../../../src/analysis/result.ts';
import type { Summaries } from '../../../../../src/analysis/engine/calls/summaries.ts';
import type { Location } from '../../../../../src/analysis/ir/instructions.ts';
import { lowerModule } from '../../../../../src/analysis/ir/lower.ts';
import { NO_SETTINGS } from '../../../../../src/settings.ts';
import { labelledPrograms } from '../../../../harness/labelled-programs.ts';
import { KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { sourceOf } from '../../../../harness/source-of.ts';

const ENVIRONMENT: Environment = { settings: NO_SETTINGS, cwd: '.', root: undefined, parser: undefined };

const textOf = ({ kind, detail, node, call, related, rows }: Finding): string =>
  [kind, detail, node.range, call.range, related?.range, [...rows].sort()].join(' ');

/**
 * Expects the same findings without summaries, with the usual ones, and with one for every closed call.
 * Returns them.
 */
function expectSameFindings(name: string, text: string, needsSummary = true): string[] {
  const nodes = new Map<Location, TSESTree.Node>();
  const module = lowerModule({ file: name, text, ast: sourceOf(text, name).ast, nodes });
  const analysed = (minSteps?: number): { findings: string[]; applied: number } => {
    const runs: Summaries[] = [];
    const run = runChecks(module, ENVIRONMENT, ({ interpreter: { summaries } }) => {
      summaries.minSteps = minSteps ?? summaries.minSteps;
      runs.push(summaries);
      return {};
    });
    const findings = findingsOf(run, nodes, ENVIRONMENT).allFindings.map(textOf).sort();
    return { findings, applied: runs.at(-1)?.applied ?? 0 };
  };
  const [off, usual, always] = [analysed(Infinity), analysed(), analysed(0)];

  expect(off.applied).toBe(0);
  if (needsSummary) expect(Math.min(usual.applied, always.applied)).toBeGreaterThan(0);
  expect(usual.findings).toEqual(off.findings);
  expect(always.findings).toEqual(off.findings);
  return off.findings;
}

describe('the findings are the same if the summary of a call holds', () => {
  /** Makes a function costly enough to be summarised. */
  const WORK = Array.from({ length: 40 }, (_, n) => `console.info(input.field${n}.length);`).join('\n');
  const ABORT = 'await tx.abort().catch(() => {});';

  /**
   * Two paths with different callbacks reach the call. The second gets the summary, so each order is tried.
   */
  const programsOf = (source: string, callbacks: readonly string[]): string[] =>
    [callbacks, callbacks.toReversed()].map(
      (pair) => `${KAFKA_MODULE}\n${source.replace('EITHER', `options.isFirst ? ${pair.join(' : ')}`)}`,
    );

  it.each([
    [
      'the errors that it raises',
      `async function publish(input) {
        ${WORK}
        const tx = await producer.transaction();
        try { await tx.send(input); } catch (error) { ${ABORT} throw error; }
        await tx.commit();
      }
      export async function run(input, options) {
        const onError = EITHER;
        try { await publish(input); } catch (error) { onError(error); }
      }`,
      ['(error) => { throw error; }', '(error) => console.error(error)'],
      'swallowed',
    ],
    [
      'what it writes to an object',
      `function prepare(job, input) { ${WORK} job.isReady = true; return producer; }
      export async function run(input, options) {
        const finish = EITHER;
        const job = { isReady: false, producer };
        prepare(job, input);
        if (job.isReady) await finish(await producer.transaction());
      }`,
      ['(tx) => tx.commit()', 'async (tx) => { await tx.commit(); await tx.abort(); }'],
      'abort-after-commit',
    ],
    [
      'nothing of the error that its caller is handling',
      `function describe(input) { ${WORK} return producer; }
      export async function run(input, options) {
        const onError = EITHER;
        const tx = await producer.transaction();
        try { await tx.send(input); } catch (error) { ${ABORT} describe(input); return onError(error); }
        await tx.commit();
      }`,
      ['(error) => { throw error; }', '(error) => console.error(error)'],
      'swallowed',
    ],
  ])('%s', (_, source, callbacks, kind) => {
    for (const text of programsOf(source, callbacks)) {
      expect(expectSameFindings('program.js', text).map((finding) => finding.split(' ')[0])).toContain(kind);
    }
  });

  it('a new error, to which the test of an earlier one does not apply', () => {
    const text = `import { isAbortable } from '@shop/kafka';
      async function put(producer, input) {
        ${WORK}
        await producer.beginTransaction();
        await producer.send(input);
        await producer.commitTransaction();
      }
      export async function run(producer, input, record, options) {
        let onAbort = () => {};
        await producer.beginTransaction();
        try { await producer.send(record); } catch (first) {
          if (!isAbortable(first)) throw first;
          onAbort = options.isFirst ? () => console.info('again') : () => console.warn('again');
          await producer.abortTransaction();
          await producer.beginTransaction();
          await producer.send(record);
        }
        await producer.commitTransaction();
        try { await put(producer, input); } catch (second) {
          if (!isAbortable(second)) throw second;
          await producer.abortTransaction();
          onAbort();
        }
      }`;

    expect(expectSameFindings('program.js', text)).toEqual([]);
  });

  it('a store that drops the producer on only one of the paths', () => {
    const source = `const make = () => new Kafka({ brokers: [] }).producer({ transactionalId: 't' });
      let current = make();
      function drop(input) { ${WORK} current = producer; }
      export async function run(input, options) {
        const onError = EITHER;
        try { await (await current.transaction()).commit(); } catch (error) { onError(); drop(input); }
      }`;

    for (const text of programsOf(source, ['make', '() => {}'])) {
      expect(expectSameFindings('program.js', text, false).join()).not.toContain('swallowed');
    }
  });
});

describe('a labelled program has the same findings with and without summaries', () => {
  /** Small programs in which a summary is applied. */
  const SAMPLE = [
    'correct/collections/typed-collections.ts',
    'correct/loops/bounded-retry.ts',
    'incorrect/no-defunct-producer-reuse/outbox-relay.mjs',
    'incorrect/valid-operation-order/restart-without-connect.ts',
  ];
  const texts = new Map(labelledPrograms.map(({ name, text }) => [name, text]));

  it.each(process.env['PROVE'] === 'all' ? [...texts.keys()] : SAMPLE)('%s', (name) => {
    expectSameFindings(name, texts.get(name) ?? '', SAMPLE.includes(name));
  });
});
