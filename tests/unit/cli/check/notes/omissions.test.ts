import { expect, it } from 'vitest';
import { checked, KAFKAJS } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { transaction } from '../../../../harness/twins.ts';

const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

/** A library whose handler returns a status, and the workers of another package that ignore it. */
function workspaceWith(importers: number): string {
  const workers = numbers(importers).map((index): [string, string] => [
    `packages/app/worker-${index}.js`,
    `import { Worker } from 'bullmq';
    import { publish } from 'bus';
    new Worker('queue-${index}', async (job) => { await publish(job.data); });`,
  ]);
  return project({
    'package.json': JSON.stringify({ private: true, workspaces: ['packages/*'] }),
    'packages/app/package.json': JSON.stringify({ name: 'app', dependencies: { bus: '*', bullmq: '5' } }),
    'packages/bus/package.json': JSON.stringify({
      name: 'bus',
      main: 'index.js',
      dependencies: { kafkajs: '2' },
    }),
    'packages/bus/index.js': `${KAFKAJS} await producer.connect();
      export async function publish(messages) {
        try { ${transaction()} return true; }
        catch (error) { if (error.type === 'INVALID_PRODUCER_EPOCH') throw error; return false; }
      }`,
    ...Object.fromEntries(workers),
  });
}

it('reports a status that twelve importers ignore', async () => {
  const { reports, notes } = await checked(workspaceWith(12));

  expect(reports).toHaveLength(1);
  expect(notes).toEqual([]);
});

it('has a note if a thirteenth importer is not analysed', async () => {
  const { code, reports, notes } = await checked(workspaceWith(13), '--error-on-unchecked');

  expect({ code, reports }).toEqual({ code: 1, reports: [] });
  expect(notes).toMatchObject([
    {
      file: 'packages/bus/index.js',
      reason: 'step-limit',
      message:
        'It is not checked whether the callers recover after a failure here, because at most 12 importers of a file are analysed. Check that each caller replaces the producer or exits, or do that in this file.',
    },
  ]);
});

function jobsWith(count: number, registration: string): string {
  const names = numbers(count).map((index) => `job${index}`);
  return project({
    'publish.js': `${KAFKAJS} await producer.connect();
      export async function publish(messages) { try { ${transaction()} } catch { process.exit(1); } }`,
    'jobs.js': `import { publish } from './publish.js';
      ${names.map((name) => `export async function ${name}(data) { await publish(data.${name}); }`).join('\n')}`,
    'worker.js': `import { Worker } from 'bullmq';
      import { ${names.join(', ')} } from './jobs.js';
      const start = (name, handler) => new Worker(name, (job) => handler(job.data), { concurrency: 5 });
      for (const [name, handler] of Object.entries({ ${names.join(', ')} })) ${registration}`,
  });
}

const REGISTRATIONS = [
  'start(name, handler);',
  'new Worker(name, (job) => handler(job.data), { concurrency: 5 });',
];

it.each(REGISTRATIONS)(
  'checks the first of 49 jobs, and has a note on the others: %s',
  async (registration) => {
    const { reports, notes } = await checked(jobsWith(49, registration));

    expect(reports).toHaveLength(1);
    expect(notes).toMatchObject([
      {
        file: 'worker.js',
        reason: 'step-limit',
        message:
          'This function is registered with different handlers, and only the first 3 are checked. Check that the others do not overlap on one producer, and that they recover after a failure.',
      },
    ]);
  },
);

it('has no note on three jobs', async () => {
  expect((await checked(jobsWith(3, 'start(name, handler);'))).notes).toEqual([]);
});
