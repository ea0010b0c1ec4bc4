import { queryObjects } from 'node:v8';
import { expect, it } from 'vitest';
import { Values } from '../../../../src/analysis/domain/values.js';
import { run } from '../../../../src/cli/run.js';
import { KAFKA_MODULE, TestProject } from '../../../harness/linted-project.js';
import { transaction } from '../../../harness/twins.js';

const ROUTES = 20;

it('holds the analyses of only a few files when it checks the last', async () => {
  const route = `import express from 'express';
    import { publish } from './publish.js';
    express().post('/', (request) => publish(request.body));`;
  const { root } = new TestProject({
    'publish.js': `${KAFKA_MODULE} await producer.connect(); export async function publish(messages) { ${transaction()} }`,
    ...Object.fromEntries(Array.from({ length: ROUTES }, (_, n) => [`route${n}.js`, route])),
  });
  // Each run of the engine has one `Values`. They are counted when the terminal shows the last file.
  const runsBefore = queryObjects(Values, { format: 'count' });
  let liveRuns = Infinity;
  const write = (text: string): void => {
    if (text.includes(`Analysing ${ROUTES + 1} of`)) liveRuns = queryObjects(Values, { format: 'count' });
  };
  const output = { isTTY: true, write };
  await run(['check'], { stdout: output, stderr: output, cwd: root, env: {}, invocation: 'check' });

  expect(liveRuns - runsBefore).toBeLessThan(ROUTES / 2);
});
