import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../harness/temporary-project.ts';

const CLI = path.join(import.meta.dirname, '../../../bin/kafka-transactions.js');

it('the command keeps no compiled code in the temporary folder, where other users can write', () => {
  const temporary = project({});
  const { status } = spawnSync(process.execPath, [CLI, 'check', 'a.js'], {
    cwd: project({ 'a.js': '' }),
    env: { TMPDIR: temporary, TEMP: temporary },
  });

  expect(status).toBe(0);
  expect(readdirSync(temporary)).toEqual([]);
});
