/* Decides whether a file needs the engine, and says why not. Most files are turned away by their text alone. */
import { loadCore } from '#load-core';
import type { TSESLint } from '@typescript-eslint/utils';
import { CLIENT_PACKAGES } from '../clients/packages.js';
import { spellsSend, spellsTransactionApi, spellsTransactionUse } from '../modules/api-spelling.js';
import { reaches } from '../modules/dependencies.js';
import { importsIn } from '../modules/import-scan.js';
import { hasClientDependency } from '../modules/packages.js';
import { isUncheckedRunner } from '../modules/runner-comment.js';
import { codeOf } from '../modules/scan.js';
import { namesClient, providersOf } from '../modules/source-files.js';
import { isTestFile } from '../modules/test-files.js';
import { possibleWiringOf } from '../modules/wiring-files.js';
import type { Settings } from '../settings.js';
import { isCompiled } from '../modules/compiled-code.js';
import { generatedKindOf, MAX_SOURCE_BYTES } from '../modules/generated-code.js';
import type { Environment } from './run-checks.js';

/** The reasons for which a file is not analysed. Each text completes "The file is not analysed, because". */
export const SKIP_REASONS = {
  'test-file': 'it is a test file, and the setting `testFiles` is not true',
  'imports-not-followed': 'it has no Kafka transaction of its own, and the setting `crossFile` is false',
  'no-client-dependency':
    'it has no Kafka transaction of its own, and neither its package nor its workspace depends on a Kafka client',
  'no-transaction':
    'there is no Kafka transaction in it, in the files that it imports, or in what other files hand to it',
  'transaction-not-used': 'it uses none of the functions of its imports that begin or end a transaction',
  runner: 'it is a printed transaction runner, of which only the callers are checked',
  'too-large': `it is larger than ${MAX_SOURCE_BYTES / 1e6} MB`,
  bundle: 'it is a bundle',
  minified: 'it is minified',
  compiled: 'it is compiled from a source in the project',
} as const;

export type SkipReason = keyof typeof SKIP_REASONS;

/** A file that works on a transaction has at least one of these words. */
const hasTransactionalWord = (text: string): boolean =>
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
function hasOwnEvidence(text: string, settings: Settings): boolean {
  if (mentionsWrapper(text, settings)) return true;
  return (
    hasTransactionalWord(text) &&
    (CLIENT_PACKAGES.some((module) => text.includes(module)) || spellsTransactionApi(text))
  );
}

/**
 * Why a file is not analysed; undefined if it is.
 *
 * @throws Error when the settings ask for types that the parser does not give.
 */
export function reasonToSkip(
  sourceCode: Readonly<TSESLint.SourceCode>,
  environment: Environment & { readonly file: string },
): SkipReason | undefined {
  const { file, cwd } = environment;
  // Last, because it reads other files.
  return (
    reasonInCode(sourceCode, environment) ?? (isCompiled(sourceCode.text, file, cwd) ? 'compiled' : undefined)
  );
}

function reasonInCode(
  sourceCode: Readonly<TSESLint.SourceCode>,
  { file, cwd, root, parser, settings }: Environment & { readonly file: string },
): SkipReason | undefined {
  const { text } = sourceCode;
  if (!settings.testFiles && isTestFile(file, cwd)) return 'test-file';
  const generated = generatedKindOf(text);
  if (generated) return generated;
  if (isUncheckedRunner(text)) return 'runner';
  if (settings.types && loadCore().checkedTypesOf(sourceCode) && hasTransactionalWord(text)) return undefined;
  if (hasOwnEvidence(text, settings) && hasOwnEvidence(codeOf(text), settings)) return undefined;
  if (root === undefined) return 'imports-not-followed';
  if (settings.modules.length === 0 && !hasClientDependency(file, root)) return 'no-client-dependency';
  const code = codeOf(text);
  const environment = { settings, cwd, root, parser };
  const reason = reasonInImports(text, code, file, environment);
  const isWired =
    reason &&
    possibleWiringOf(file, code, root).length > 0 &&
    loadCore().wiringOf(file, environment).length > 0;
  return isWired ? undefined : reason;
}

/** Why the imports of a file are no reason to analyse it. */
function reasonInImports(
  text: string,
  code: string,
  file: string,
  environment: Environment & { readonly root: string },
): SkipReason | undefined {
  const { root } = environment;
  const { imports } = importsIn(text);
  if (hasTransactionalWord(code) && namesClient(imports, file, root)) return undefined;
  const imported = providersOf(imports, file, root);
  if (spellsTransactionUse(code) && imported.some((one) => reaches(one, root, 'importsClient')))
    return undefined;
  const transacting = imported.filter((one) => reaches(one, root, 'spellsOperation'));
  if (transacting.length === 0) return 'no-transaction';
  // It may send on a transaction whose type it imports.
  if (spellsSend(code)) return undefined;
  return loadCore().usesTransactionalName(code, transacting, environment)
    ? undefined
    : 'transaction-not-used';
}
