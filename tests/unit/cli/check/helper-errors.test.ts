import { describe, expect, it } from 'vitest';
import { checked, KAFKAJS } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';

const FILES = {
  'a.js': `${KAFKAJS}import { timed } from './timed.js';
export async function publish(record) {
  const tx = await producer.transaction();
  await timed(() => tx.send(record));
  await tx.commit();
}`,
  'timed.js': 'export const timed = (work) => work(;\n',
  'unrelated.js': 'export const = 1;\n',
};

describe('a helper with a syntax error', () => {
  it.each([[[]], [['a.js']]])('is named once, and an unrelated file is not, with %j', async (paths) => {
    const { code, errors } = await checked(project(FILES), ...paths);

    expect(code).toBe(2);
    expect(errors).toEqual([expect.stringMatching(/^timed\.js:1:37 Parsing error/)]);
  });

  it('is named once if it is also selected itself', async () => {
    const helper = `${KAFKAJS}producer.transaction();\n${FILES['timed.js']}`;

    expect((await checked(project({ ...FILES, 'timed.js': helper }))).errors).toHaveLength(1);
  });

  it('can be left out with --ignore-pattern', async () => {
    expect(await checked(project(FILES), '--ignore-pattern', 'timed.js')).toMatchObject({
      errors: [],
    });
  });
});
