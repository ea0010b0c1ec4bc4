import { expect, it } from 'vitest';
import { checked, placesIn } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const WRITER = `import { Producer } from '@platformatic/kafka';
export async function write(options, messages) {
  const producer = new Producer({ ...options, idempotent: true });
  try {
    const tx = await producer.beginTransaction();
    await tx.send({ messages });
    await tx.commit();
  } finally {
    await producer.close();
  }
}`;

const projectWith = (options: string): string =>
  project({
    'package.json': '{ "type": "module", "dependencies": { "@platformatic/kafka": "^2.15.0" } }',
    'writer.js': WRITER,
    'index.js': "export * from './writer.js';",
    'main.js': `import { write } from './index.js';
      const options = ${options};
      await write(options, orders);
      await write(options, invoices);`,
  });

it('reports a setting that the callers leave out once, where the producer is created', async () => {
  expect(placesIn(await checked(projectWith("{ transactionalId: 'orders-0' }")))).toEqual([
    'writer.js:3 valid-transactional-producer',
  ]);
});

it('reports nothing if the callers pass that setting', async () => {
  const folder = projectWith("{ transactionalId: 'orders-0', producerId: -1n, producerEpoch: -1 }");

  expect(placesIn(await checked(folder))).toEqual([]);
});

it('reports a wrong value where a caller writes it', async () => {
  expect(placesIn(await checked(projectWith('{ transactionalId: `orders-${Math.random()}` }')))).toEqual([
    'main.js:2 valid-transactional-producer',
  ]);
});

it('keeps the report while the file has an unsaved edit', () => {
  const files = new TestProject({
    'package.json': '{ "type": "module", "dependencies": { "@platformatic/kafka": "^2.15.0" } }',
    'writer.js': WRITER,
    'main.js': "import { write } from './writer.js'; await write({ transactionalId: 'orders-0' }, orders);",
  });

  expect(files.lint('writer.js', {}, `// Writes records.\n${WRITER}`)).toEqual([
    'valid-transactional-producer',
  ]);
});
