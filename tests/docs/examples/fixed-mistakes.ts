import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { checked } from '../../harness/checked.js';

/**
 * The text of each file in the folder `mistakes` of an example after `check --fix --unsafe-fixes`, by its
 * path. It works on a copy.
 */
export async function fixedMistakes(source: string): Promise<ReadonlyMap<string, string>> {
  const copy = await mkdtemp(path.join(tmpdir(), 'mistakes-'));
  try {
    await cp(path.join(source, 'mistakes'), copy, { recursive: true });
    const names = await readdir(copy);
    await writeFile(path.join(copy, 'package.json'), await readFile(path.join(source, '../package.json')));
    await checked(copy, '--preset', 'strict', '--fix', '--unsafe-fixes');
    const texts = new Map<string, string>();
    for (const name of names) {
      texts.set(path.join(source, 'mistakes', name), await readFile(path.join(copy, name), 'utf8'));
    }
    return texts;
  } finally {
    await rm(copy, { recursive: true });
  }
}
