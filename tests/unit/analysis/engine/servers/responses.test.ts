import { expect, it } from 'vitest';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { SWALLOWED } from '../../../../harness/main-rules.ts';
import { rulesWithSharedProducer } from '../../../../harness/reports.ts';
import { transaction } from '../../../../harness/twins.ts';

const reportsOn = (answer: string): string[] =>
  new TestProject({
    'store.js': `${KAFKA_MODULE}
      let tail = Promise.resolve();
      async function write(messages) { ${transaction()} }
      export function store(messages) { const turn = tail.then(() => write(messages)); tail = turn.catch(() => {}); return turn; }`,
    'answers.js': `export const refuse = (reason) => Response.json({ reason }, { status: 503 });
      export const crash = (reason) => process.exit(1);`,
    'route.js': `import { store } from './store.js';
      import { crash, refuse } from './answers.js';
      export async function POST(request) {
        try { await store(await request.json()); }
        catch (error) { console.error(error); return ${answer}; }
        return new Response('stored');
      }`,
  }).lint('route.js');

it.each(['Response.json({}, { status: 503 })', "new Response('no', { status: 503 })", "refuse('no')"])(
  'reports a route that only answers with `%s`',
  (answer) => {
    expect(reportsOn(answer)).toEqual([SWALLOWED]);
  },
);

it('accepts a route whose imported helper exits', () => {
  expect(reportsOn("crash('no')")).toEqual([]);
});

it('knows the response of a route behind `...args`', () => {
  const code = `import express from 'express';
    const pass = (handler) => (...args) => handler(...args);
    express().post('/', pass(async ({ body: messages }, response) => {
      try { ${transaction()} } catch { response.sendStatus(503); }
    }));`;

  expect(rulesWithSharedProducer(code)).toContain('no-defunct-producer-reuse');
});
