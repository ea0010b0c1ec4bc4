import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { run } from '../../../../src/cli/run.ts';
import { KAFKA_MODULE, TestProject } from '../../../harness/linted-project.ts';
import { transaction } from '../../../harness/twins.ts';

const ROUTES = 30;
/** A file's summary takes a fraction of this, and its analysis a multiple. */
const MAX_BYTES_PER_FILE = 400_000;

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}

it('releases the analysis of each file that it has checked', async () => {
  // The comments enlarge the syntax tree, but not the summary.
  const route = `import express from 'express';
    import { publish } from './publish.js';
    express().post('/', (request) => publish(request.body));
    ${'// padding\n'.repeat(2000)}`;
  const { root } = new TestProject({
    'publish.js': `${KAFKA_MODULE} await producer.connect(); export async function publish(messages) { ${transaction()} }`,
    ...Object.fromEntries(Array.from({ length: ROUTES }, (_, n) => [`route${n}.js`, route])),
  });
  const heapSizes: number[] = [];
  // A terminal is told of each file before it is analysed.
  const write = (text: string): void => {
    if (!/Analysing (?:10|30) of/.test(text)) return;
    collectGarbage();
    heapSizes.push(process.memoryUsage().heapUsed);
  };
  const output = { isTTY: true, write };
  await run(['check'], { stdout: output, stderr: output, cwd: root, env: {}, invocation: 'check' });
  const [early = 0, late = Infinity] = heapSizes;

  expect((late - early) / 20).toBeLessThan(MAX_BYTES_PER_FILE);
});
