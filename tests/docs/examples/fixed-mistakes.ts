import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { checked } from '../../harness/checked.ts';

/** The rules whose suggestions are applied. Those of the others leave something to do. */
const RULES = ['no-abort-after-commit', 'no-unguarded-abort', 'require-next-offset'];

/** Applies the suggestions in a folder one at a time, as a user of an editor does. */
async function applySuggestions(folder: string): Promise<void> {
  const { reports } = await checked(folder, '--preset', 'strict');
  const report = reports.find(({ rule, suggestions }) => RULES.includes(rule) && suggestions.length > 0);
  const [suggestion] = report?.suggestions ?? [];
  if (!report || !suggestion) return;

  const file = path.join(folder, report.file);
  const text = await readFile(file, 'utf8');
  await writeFile(
    file,
    text.slice(0, suggestion.range[0]) + suggestion.text + text.slice(suggestion.range[1]),
  );
  await applySuggestions(folder);
}

/**
 * The text of each file in the folder `mistakes` of an example after `check --fix --unsafe-fixes` and some
 * suggestions, by its path. It works on a copy.
 */
export async function fixedMistakes(source: string): Promise<ReadonlyMap<string, string>> {
  const copy = await mkdtemp(path.join(tmpdir(), 'mistakes-'));
  try {
    await cp(path.join(source, 'mistakes'), copy, { recursive: true });
    const names = await readdir(copy);
    await writeFile(path.join(copy, 'package.json'), await readFile(path.join(source, '../package.json')));
    await checked(copy, '--preset', 'strict', '--fix', '--unsafe-fixes');
    await applySuggestions(copy);
    const texts = new Map<string, string>();
    for (const name of names) {
      texts.set(path.join(source, 'mistakes', name), await readFile(path.join(copy, name), 'utf8'));
    }
    return texts;
  } finally {
    await rm(copy, { recursive: true });
  }
}
