/* Finds the names under which a file's dependencies offer functions that begin or end transactions. */
import { perEpoch } from './epoch.js';
import { loadModule, type Parser } from './parse.js';
import { relevanceOf, TRANSACTION_METHODS } from './relevance.js';
import { dependenciesOf, mentionsAny, reaches, scanFile, wordsIn } from './source-files.js';

/** The names by which a file's dependencies, direct or not, offer functions that begin or end transactions. */
export function offeredNames(
  files: readonly string[],
  root: string,
  parser: Parser | undefined,
): Set<string> {
  const leading = new Set(files.filter((file) => reaches(file, root, 'spellsOperation')));
  for (const file of leading)
    for (const next of dependenciesOf(file, root))
      if (reaches(next, root, 'spellsOperation')) leading.add(next);
  const names = new Set<string>();
  // Callers come before their callees in `leading`, unless imports are cyclic; a fixpoint covers that.
  const sources = [...leading].reverse().map((file) => ({ file, words: wordsIn(file), seen: -1 }));
  for (let size = -1; size !== names.size;) {
    size = names.size;
    for (const source of sources) {
      const seeds = [...(scanFile(source.file).spellsOperation ? TRANSACTION_METHODS : []), ...names].filter(
        (name) => source.words.has(name),
      );
      if (seeds.length === 0 || seeds.length === source.seen) continue;
      source.seen = seeds.length;
      for (const name of namesFrom(`${source.file}\0${seeds.sort().join()}`, source.file, seeds, parser))
        names.add(name);
    }
  }
  return names;
}

const namesFrom = perEpoch(
  (_key: string, file: string, seeds: readonly string[], parser: Parser | undefined): ReadonlySet<string> => {
    const module = loadModule(file, parser);
    return module ? relevanceOf(module, seeds).names : new Set();
  },
);

export function usesOfferedName(
  text: string,
  files: readonly string[],
  root: string,
  parser: Parser | undefined,
): boolean {
  return mentionsAny(text, offeredNames(files, root, parser));
}
