/* Decides from text alone whether a file needs the engine. Nothing is parsed here. */
import { CLIENT_PACKAGES } from '../clients/packages.js';
import { spellsTransactionApi, spellsTransactionUse } from '../modules/api-spelling.js';
import { hasClientDependency } from '../modules/project-root.js';
import { importedFiles, reaches, specifiersIn } from '../modules/source-files.js';
import type { Settings } from '../settings.js';

/** A file that works on a transaction has at least one of these words. */
export const hasTransactionalWord = (text: string): boolean =>
  /transaction|sendoffsets|\bcommit\b|\babort\b/i.test(text);

function mentionsWrapper(text: string, { modules }: Settings): boolean {
  return modules.some(({ key }) => {
    const names = key
      .replace(/(\.d)?\.[cm]?[jt]sx?$/, '')
      .replace(/(?<=.)\/index$/, '')
      .split(/[/*]/)
      .filter((part) => /[^.]/.test(part));
    return text.includes(names.at(-1) ?? key);
  });
}

/** Whether a file's own text is reason to analyse it. */
export function hasOwnEvidence(text: string, settings: Settings): boolean {
  if (mentionsWrapper(text, settings)) return true;
  return (
    hasTransactionalWord(text) &&
    (CLIENT_PACKAGES.some((module) => text.includes(module)) || spellsTransactionApi(text))
  );
}

/**
 * What a file's imports say. `true`: analyse it. Otherwise the imported files that lead to an operation; the file is analysed if it uses
 * a name that they offer.
 */
export function evidenceOfImports(
  text: string,
  file: string,
  root: string,
  { modules }: Settings,
): true | readonly string[] {
  if (modules.length === 0 && !hasClientDependency(file, root)) return [];
  const imported = importedFiles(specifiersIn(text), file, root);
  if (spellsTransactionUse(text) && imported.some((one) => reaches(one, root, 'importsClient'))) return true;
  return imported.filter((one) => reaches(one, root, 'spellsOperation'));
}
