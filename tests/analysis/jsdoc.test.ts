/* A JSDoc type traces a parameter, however its function is declared. */
import { expect, it } from 'vitest';
import { checked } from '../cli/checked.js';
import { project } from '../cli/project.js';

const BODY = `{
  const tx = await producer.transaction();
  try { await tx.send(record); } catch { await tx.send(record); }
  await tx.commit();
}`;

async function rulesFor(text: string) {
  const files = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }', 'publish.js': text };
  return (await checked(project(files))).reports.map(({ rule }) => rule);
}

it.each([
  'export async function publish(producer, record)',
  'export const publish = async (producer, record) =>',
  'exports.publish = async (producer, record) =>',
  'module.exports = async function publish(producer, record)',
  'module.exports = exports = async function (producer, record)',
  'Publisher.prototype.publish = async function (producer, record)',
])('reads the comment of `%s`', async (head) => {
  const comment = "/** @param {import('kafkajs').Producer} producer */";

  expect(await rulesFor(`${head} ${BODY}`)).toEqual([]);
  expect(await rulesFor(`${comment}\n${head} ${BODY}`)).toContain('no-transactional-send-retry');
});
