/* A note on a caller is true, and is given only where that caller can do harm. */
import { expect, it } from 'vitest';
import { KAFKAJS, transaction } from '../../../../harness/twins.js';
import { labelledProjects } from '../../../../harness/labelled-projects.js';
import { checked } from '../../../../harness/checked.js';
import { project } from '../../../../harness/temporary-project.js';

const SERVICE = {
  'package.json': '{ "dependencies": { "kafkajs": "2", "express": "4" } }',
  'bus.js': `${KAFKAJS}
export async function publishOrder(messages) {
  const producer = make();
  try { await producer.connect(); ${transaction()} } finally { await producer.disconnect(); }
}`,
};

async function notesOn(files: Record<string, string>): Promise<string[]> {
  const { notes } = await checked(project(files));
  return notes.map(({ file, line = 0, message }) => `${file}:${line} ${message}`);
}

const untraced = (handler: string): string =>
  `export async function place(order) { try { await locate().publishOrder(order); } catch (error) { ${handler} } }`;

it.each(labelledProjects.filter(({ name }) => name.startsWith('notes/')))(
  '$name gets no note',
  async ({ files }) => {
    expect(await notesOn(files)).toEqual([]);
  },
);

it('an untraced call that can do no harm gets no note', async () => {
  expect(await notesOn({ ...SERVICE, 'a.js': untraced('console.error(error);') })).toEqual([]);
});

it('untraced retries of one function get one note, at that function', async () => {
  const retrying = untraced('await locate().publishOrder(order);');

  expect(await notesOn({ ...SERVICE, 'a.js': retrying, 'b.js': retrying })).toEqual([
    "bus.js:6 2 calls of `publishOrder()` seem to run this transaction, but were not traced here, so they are not checked: a.js:1 and b.js:1. Import the function, or declare the receiver's class in TypeScript or JSDoc.",
  ]);
});

it('a generic wrapper does not seem to run the transaction', async () => {
  const notes = await notesOn({
    ...SERVICE,
    'wrap.js':
      'export function wrapAsync(handler) { return (request, response, next) => handler(request, response).catch(next); }',
    'orders.js': `import express from 'express'; import { wrapAsync } from './wrap.js'; import { create } from './controller.js';
express().post('/orders', wrapAsync(create));`,
    'controller.js':
      "import { publishOrder } from './bus.js'; export const create = (request) => publishOrder(request.body);",
    'users.js': `import express from 'express'; import { wrapAsync } from './wrap.js';
express().get('/users', wrapAsync(async (request, response) => response.json([])));
express().get('/roles', wrapAsync(async (request, response) => response.json([])));`,
  });

  expect(notes).toEqual([]);
});
