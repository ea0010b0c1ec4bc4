import { expect, it } from 'vitest';
import { checked, CORRECT } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';

const LIBRARY = {
  'bus/package.json': '{ "name": "@shop/bus", "dependencies": { "kafkajs": "2", "@vendor/feed": "1" } }',
  'bus/src/kafka/events.js': CORRECT,
};

const caller = (specifier: string, name = 'publish'): string =>
  `import { ${name} } from '${specifier}'; export const run = (record) => ${name}(record);`;

async function notesIn(files: Record<string, string>): Promise<string[]> {
  const { notes } = await checked(project({ ...LIBRARY, ...files }));
  return notes.flatMap(({ file, reason, message }) =>
    reason === 'unresolved-import' ? `${file}: ${message}` : [],
  );
}

const ADVICE =
  'for which no file was found. Map it in the `paths` of tsconfig.json, or generate that file if your framework does so. Use the setting `modules` only if it exports a client, a producer or a function that passes a transaction to a callback.';

it.each([
  ['@shop/bus', 'workspace:*'],
  ['@shop/bus', '^1.0.0'],
  ['@shop/bus/bundled', 'workspace:*'],
])('notes an import of %s at %s that is not linked to its package', async (specifier, range) => {
  const notes = await notesIn({
    'app/package.json': JSON.stringify({ dependencies: { '@shop/bus': range } }),
    'app/a.js': caller(specifier),
  });

  expect(notes).toEqual([
    `app/a.js: This file is not checked for what it does with '${specifier}', ${ADVICE}`,
  ]);
});

it.each(['@bus', '@app/kafka', 'src/kafka/events'])('notes the unknown alias %s once', async (specifier) => {
  expect(await notesIn({ 'bus/b.js': caller(specifier), 'bus/a.js': caller(specifier) })).toEqual([
    `bus/a.js: This file and 1 more are not checked for what they do with imports such as '${specifier}', ${ADVICE}`,
  ]);
});

it.each([
  ['a declared package', caller('@vendor/feed')],
  ['a module of Node.js', caller('events')],
  ['generated code', caller('./generated/client.js', 'query')],
  ['another export of the package', caller('@shop/bus', 'format')],
])('has no note for %s', async (_, code) => {
  expect(await notesIn({ 'bus/a.js': code })).toEqual([]);
});
