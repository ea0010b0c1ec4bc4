import { readFileSync } from 'node:fs';
import path from 'node:path';
import { globSync } from 'tinyglobby';
import type { Label } from './labelled-programs.ts';

/** The texts of a folder's files, by their relative paths. */
export const filesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    globSync('**', { cwd: folder, dot: true })
      .sort()
      .map((file) => [file, readFileSync(path.join(folder, file), 'utf8')]),
  );

export const PROJECTS_ROOT = path.join(import.meta.dirname, '../corpus/fixtures/projects');

/** The model-labelled programs that have several files. */
export const labelledProjects = globSync('**/expected.json', { cwd: PROJECTS_ROOT })
  .sort()
  .map((index) => {
    const name = path.posix.dirname(index);
    const files = filesIn(path.join(PROJECTS_ROOT, name));
    return { name, files, labels: JSON.parse(files['expected.json'] ?? '') as Record<string, Label[]> };
  });
