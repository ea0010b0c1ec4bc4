import { expect, it } from 'vitest';
import { KAFKA_MODULE } from '../../../harness/linted-project.ts';
import { mapJson } from './map-json.ts';
import { project } from '../../../harness/temporary-project.ts';

it.each([
  ['hands-on', 'export const run = (done) => producer.transaction().catch((error) => done(error));'],
  ['unheard', 'export function run() { producer.transaction(); }'],
])('the step `%s` keeps its spelling of schema 1', async (kind, code) => {
  const { files } = await mapJson('a.js', project({ 'a.js': `${KAFKA_MODULE}\n${code}` }));

  expect(JSON.stringify(files)).toContain(`"kind":"${kind}"`);
});
