/* A JSDoc type traces a parameter, however its function is declared. */
import { expect, it } from 'vitest';
import { checked } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';

/** A send with spread arguments is no evidence of a client, so only the comment identifies it. */
const BODY = `{
  const tx = await source.transaction();
  try { await tx.send(...record); } catch { await tx.send(...record); }
  await tx.commit();
}`;

async function rulesFor(text: string) {
  const files = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }', 'publish.js': text };
  return (await checked(project(files))).reports.map(({ rule }) => rule);
}

it.each([
  'export async function publish(source, record)',
  'export const publish = async (source, record) =>',
  'exports.publish = async (source, record) =>',
  'module.exports = async function publish(source, record)',
  'module.exports = exports = async function (source, record)',
  'Publisher.prototype.publish = async function (source, record)',
])('reads the comment of `%s`', async (head) => {
  const comment = "/** @param {import('kafkajs').Producer} source */";

  expect(await rulesFor(`${head} ${BODY}`)).toEqual([]);
  expect(await rulesFor(`${comment}\n${head} ${BODY}`)).toContain('no-transactional-send-retry');
});
