/* Decides from text alone whether a file needs the engine. Nothing is parsed here. */
import { profiles } from '../clients/index.js';
import { hasClientDependency } from '../modules/project-root.js';
import { CLIENT_METHODS } from '../modules/relevance.js';
import { importedFiles, mentionsAny, reaches, scanText } from '../modules/source-files.js';
import type { Settings } from '../settings.js';

const CLIENT_MODULES = [...new Set(profiles.flatMap(({ modules }) => Object.keys(modules)))];
const METHODS: ReadonlySet<string> = new Set([...CLIENT_METHODS, 'transactionalId']);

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

/** Whether a text may have the evidence by which a producer of unknown origin is recognised. */
function spellsTransactionApi(text: string): boolean {
  if (/\b(?:initTransactions|sendOffsetsToTransaction)\b/.test(text)) return true;
  if (/\b(?:begin|commit|abort)Transaction\b/.test(text) && /\.(?:send|produce)\b|Exception\b/.test(text))
    return true;
  return /\.transaction\b/.test(text) && /\.send(?:Batch|Offsets)?\b/.test(text) && /\btopic/.test(text);
}

/** Whether a file's own text is reason to analyse it. */
export function hasOwnEvidence(text: string, settings: Settings): boolean {
  if (mentionsWrapper(text, settings)) return true;
  return (
    hasTransactionalWord(text) &&
    (CLIENT_MODULES.some((module) => text.includes(module)) || spellsTransactionApi(text))
  );
}

/**
 * What a file's imports say. `true`: analyse it. Otherwise the imported files that lead to an operation; the file is analysed if it uses
 * a name that they offer.
 */
export function evidenceOfImports(text: string, file: string, root: string): true | readonly string[] {
  if (!hasClientDependency(file, root)) return [];
  const imported = importedFiles(scanText(text), file, root);
  const usesApi = hasTransactionalWord(text) && mentionsAny(text, METHODS);
  if (usesApi && imported.some((one) => reaches(one, root, 'importsClient'))) return true;
  return imported.filter((one) => reaches(one, root, 'spellsOperation'));
}
