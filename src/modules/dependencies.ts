/* What a file depends on, directly or indirectly: its imports, and the classes that its interfaces stand for. */
import { perProject } from './epoch.js';
import { scanFile } from './file-scan.js';
import { implementationsIn } from './implementations.js';
import { importsClient, providersOf, spellsOperation } from './source-files.js';

export const dependenciesOf = perProject((file, root): readonly string[] => [
  ...providersOf(scanFile(file).imports, file, root),
  ...Array.from(implementationsIn(file, root).values(), (implementation) => implementation.file),
]);

const PROPERTIES = { importsClient, spellsOperation };

const verdicts = perProject(() => new Map<string, boolean>());

/** Whether a file, or one that it depends on directly or indirectly, has a property. */
export function reaches(file: string, root: string, property: keyof typeof PROPERTIES): boolean {
  const known = verdicts(property, root);
  const cached = known.get(file);
  if (cached !== undefined) return cached;
  const importers = new Map<string, string | undefined>([[file, undefined]]);
  for (const [at] of importers) {
    const verdict = known.get(at);
    if (verdict === false) continue;
    if (verdict ?? PROPERTIES[property](at, root)) {
      for (let on: string | undefined = at; on !== undefined; on = importers.get(on)) known.set(on, true);
      return true;
    }
    for (const next of dependenciesOf(at, root)) if (!importers.has(next)) importers.set(next, at);
  }
  for (const [at] of importers) known.set(at, false);
  return false;
}
