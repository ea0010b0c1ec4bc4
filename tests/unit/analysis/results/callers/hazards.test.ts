/* The filter of harmless callers only saves work: with it and without it, the reports are the same. */
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { describe, expect, it } from 'vitest';
import { VARIANTS, writeVariant } from '../../../../../scripts/compare/services.ts';
import { analysisOf, skipReasonOf } from '../../../../../src/analysis/index.ts';
import { asOneRun } from '../../../../../src/analysis/project/snapshot.ts';
import { CALLER_FILTER } from '../../../../../src/analysis/results/callers/demand.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { filesIn, labelledProjects } from '../../../../harness/labelled-projects.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

type Texts = Record<string, string>;

/** Analyses a new copy of the files, since results are cached for each folder. */
async function analysed(files: Texts, isOn: boolean) {
  const { root: cwd } = new TestProject(files);
  const [findings, skipped] = [[] as string[], [] as string[]];
  CALLER_FILTER.isOn = isOn;
  try {
    await asOneRun(() => {
      for (const name of globSync('**/*.{js,mjs,cjs,ts,mts,cts}', { cwd }).sort()) {
        const context = { filename: join(cwd, name), cwd, settings: {} };
        const source = sourceOf(files[name] ?? '', context.filename);
        const analysis = analysisOf(source, context);
        if (skipReasonOf(source, context) === 'harmless-caller') skipped.push(name);
        for (const { line } of analysis?.harmlessFunctions ?? []) skipped.push(`${name}:${line}`);
        for (const { kind, node } of analysis?.findings ?? []) {
          findings.push(`${name}:${node.loc.start.line} ${kind}`);
        }
      }
    });
  } finally {
    CALLER_FILTER.isOn = true;
  }
  return { findings: findings.sort(), skipped };
}

async function compared(files: Texts) {
  const filtered = await analysed(files, true);
  // If nothing was skipped, a second analysis would be the same one.
  expect(filtered.skipped.length > 0 ? await analysed(files, false) : filtered).toEqual({
    findings: filtered.findings,
    skipped: [],
  });
  return filtered;
}

it.each(labelledProjects)('$name keeps its findings', async ({ files }) => {
  await compared(files);
});

it.each(VARIANTS)('$folder keeps its findings', async (variant) => {
  const { root } = new TestProject({});
  writeVariant(variant, root);
  await compared(filesIn(join(root, variant.folder)));
});

const UNLOCKED = `${KAFKAJS}
let producer = make();
await producer.connect();
async function run(messages) {
  try { ${transaction()} } catch (error) { producer = make(); await producer.connect(); throw error; }
}`;
const LOCK = `let tail = Promise.resolve();
export function publish(messages) { const result = tail.then(() => run(messages)); tail = result.catch(() => {}); return result; }`;
const PUBLISHERS = {
  complete: `${UNLOCKED}\n${LOCK}`,
  unlocked: `${UNLOCKED}\nexport const publish = (messages) => run(messages);`,
  keeping: `${KAFKAJS}
const producer = make();
await producer.connect();
export async function publish(messages) { ${transaction()} }`,
};

const projectWith = (publisher: keyof typeof PUBLISHERS, body: string, layer?: string): Texts => ({
  'bus.js': PUBLISHERS[publisher],
  ...(layer && { 'layer.js': `import { publish as run } from './bus.js';\n${layer}` }),
  'retry.js': `export async function again(task) { try { await task(); } catch { await task(); } }
export async function timed(task) { try { return await task(); } finally { console.timeEnd(); } }`,
  'caller.js': `import { publish } from './${layer ? 'layer' : 'bus'}.js'; import { again, timed } from './retry.js'; import db from 'db';
export async function place(order) { ${body} }`,
});

const LOGGING = 'try { await publish(order); } catch (error) { console.error(error); }';
const RETRYING = 'try { await publish(order); } catch { await publish(order); }';
const OVERLAPPING = 'await Promise.all(order.map((line) => publish(line)));';
const layerWith = (handler: string): string =>
  `export async function publish(order) { try { await run(order); } catch (error) { ${handler} } }`;

describe('a caller is executed', () => {
  it.each([
    ['replay', projectWith('complete', RETRYING)],
    ['replay', projectWith('complete', 'await publish(order).catch(() => publish(order));')],
    ['replay', projectWith('complete', 'await again(() => publish(order));')],
    [
      'replay',
      projectWith(
        'complete',
        'for (const delay of [1, 2]) try { return await publish(order); } catch { await db.wait(delay); }',
      ),
    ],
    [
      'replay',
      projectWith(
        'complete',
        "if ((await publish(order)) === 'failed') await publish(order);",
        layerWith("return 'failed';"),
      ),
    ],
    [
      'dead-test',
      projectWith(
        'complete',
        "try { await publish(order); } catch (error) { if (error.type === 'PRODUCER_FENCED') console.error(error); return false; }",
      ),
    ],
    [
      'replay',
      projectWith(
        'complete',
        'const { log, wait } = db; let hasFailed = false; try { await publish(order, log); } catch { hasFailed = true; } if (hasFailed) await resend(order, wait); } import { resend } from "./layer.js"; {',
        'export const publish = (order, log) => run(order); export const resend = (order, wait) => run(order);',
      ),
    ],
    ...["error.code === 'MESSAGE_TOO_LARGE'", "['MESSAGE_TOO_LARGE'].includes(error.code)"].map(
      (test): [string, Texts] => [
        'dead-test',
        projectWith(
          'complete',
          `try { await publish(order); } catch (error) { return { isLarge: ${test} }; }`,
        ),
      ],
    ),
    [
      'receipt',
      projectWith('complete', 'try { await publish(order); } finally { await db.markSent(order); }'),
    ],
    [
      'receipt',
      projectWith(
        'complete',
        'try { await publish(order); } catch (error) { console.error(error); throw error; } finally { await db.update(order.id, { sent: true }); }',
      ),
    ],
    [
      'receipt',
      projectWith(
        'complete',
        'async function forward(row) { await publish(row); await db.saveCursor(row.id); } for (const row of await db.rows()) await forward(row).catch(console.error);',
      ),
    ],
    ['ignored-failure', projectWith('complete', LOGGING)],
    [
      'ignored-failure',
      projectWith('complete', `for (const line of order) ${LOGGING.replace('order', 'line')}`),
    ],
    ['concurrent', projectWith('unlocked', OVERLAPPING)],
    ['swallowed', projectWith('keeping', LOGGING)],
  ])('for a finding of the kind %s (%#)', async (kind, files) => {
    expect((await compared(files)).findings).toEqual([`caller.js:2 ${kind}`]);
  });
});

it('executes a caller whose loop moves a cursor under a key past a failed row', async () => {
  const body = `async function forward(row) { await publish(row); await db.set('cursor', row.id); }
    for (const row of await db.rows()) await forward(row).catch(console.error);`;

  expect((await compared(projectWith('complete', body))).findings).toEqual(['caller.js:3 receipt']);
});

it('executes a loop that goes on after a failure, if an imported function saves the cursor', async () => {
  const layer = `import { db } from 'acme';
    export async function publish(row) { await run(row); await db.saveCursor(row.id); }`;
  const body = 'for (const row of await db.rows()) await publish(row).catch(console.error);';
  const { findings } = await analysed(projectWith('complete', body, layer), true);

  expect(findings).toEqual(['caller.js:2 receipt']);
});

it('executes a caller that repeats a call which hides its failure, and then confirms the records', async () => {
  const body = 'await again(async () => { await publish(order); await db.markSent(order); });';
  const { findings } = await compared(projectWith('complete', body, layerWith('console.error(error);')));

  expect(findings).toEqual(['caller.js:2 receipt', 'caller.js:2 replay']);
});

it('executes a file that aborts for the publisher which imports it', async () => {
  const { findings } = await compared({
    'session.ts': `${KAFKAJS}
import type { Transaction } from 'kafkajs';
import { recover } from './recovery.js';
export class Session {
  transaction?: Transaction;
  async write(record) {
    const producer = make();
    try {
      await producer.connect();
      this.transaction = await producer.transaction();
      try { await this.transaction.send(record); } catch (error) { await recover(this); throw error; }
      await this.transaction.commit();
    } finally { await producer.disconnect(); }
  }
}`,
    'recovery.ts': `import type { Session } from './session.js';
export async function recover(session: Session) {
  try { await session.transaction?.abort(); } catch (error) { if (error.code === 120) console.error(error); }
}`,
  });

  expect(findings).toEqual(['recovery.ts:3 abortable-test']);
});

describe('a caller is skipped', () => {
  it.each([
    ['that passes the error on', projectWith('complete', 'await publish(order);')],
    ['that goes through a list', projectWith('complete', 'for (const line of order) await publish(line);')],
    [
      'that answers a failure of a layer with other work',
      projectWith(
        'complete',
        'try { await publish(order); } catch { return false; }',
        'export async function publish(order) { await save(order); await run(order); }',
      ),
    ],
    ['whose wrapper does not retry', projectWith('complete', 'await timed(() => publish(order));')],
    ['whose publisher queues its calls', projectWith('complete', OVERLAPPING)],
    [
      'behind a layer that catches every error',
      projectWith('complete', RETRYING, layerWith('console.error(error);')),
    ],
    ['behind a layer that exits', projectWith('keeping', LOGGING, layerWith('process.exit(1);'))],
    ['behind a layer that queues', projectWith('unlocked', OVERLAPPING, LOCK)],
  ])('%s', async (_, files) => {
    expect((await compared(files)).skipped).toContain('caller.js');
  });

  it('by the rules, but not by `map`, and `explain` says why', async () => {
    const { root } = new TestProject(projectWith('complete', 'await publish(order);'));

    expect((await invoked(['explain', 'caller.js'], root)).out).toContain(
      'caller.js is not analysed, because the publishers that it may call recover by themselves',
    );
    expect((await invoked(['map', 'caller.js'], root)).out).toContain('commit');
  });

  it('beside a function that is executed', async () => {
    const files = projectWith(
      'complete',
      `${RETRYING} }\nexport async function cancel(order) { await publish(order);`,
    );
    const { out } = await invoked(['explain', 'caller.js'], new TestProject(files).root);

    expect(await compared(files)).toEqual({ findings: ['caller.js:2 replay'], skipped: ['caller.js:3'] });
    expect(out).toMatch(/The rules skip each of these functions, because .*:\n {2}caller.js:3\n/);
  });
});
