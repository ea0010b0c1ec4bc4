import path from 'node:path';
import { expect, it } from 'vitest';
import { read } from '../../harness/checked.ts';
import { invoked } from '../../harness/invoked.ts';

const root = path.join(import.meta.dirname, '../../..');

it.each(['check', 'explain', 'map', 'recipe', 'runner', 'taxonomy'])(
  'docs/cli.md names every option of %s',
  async (command) => {
    const options: string[] = (await invoked([command, '--help'], root)).out.match(/--[a-z-]+/g) ?? [];
    const named = new Set(read(root, 'docs/cli.md').match(/--[a-z-]+/g));

    expect(options.length).toBeGreaterThan(2);
    expect(options.filter((option) => !named.has(option))).toEqual([]);
  },
);
