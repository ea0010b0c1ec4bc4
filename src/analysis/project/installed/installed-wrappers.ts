/* Decides which installed packages are read like the project's own code, and why one of them cannot be. */
import { join, resolve } from 'node:path';
import { mentionsProducer } from '../../name-guesses/kafka.ts';
import { CLIENT_PACKAGES, isClientPackage } from '../../../clients/packages.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { MAX_FILE_BYTES, MAX_INSTALLED_FILES, MAX_SCANNED_BYTES } from '../../coverage-limits.ts';
import { stringsOf } from '../resolution/config-file.ts';
import { perSnapshot } from '../snapshot.ts';
import { scanFile } from '../file-scan.ts';
import { entriesIn, isFile, isInside, readSource, versionOf } from '../file-system.ts';
import { isMinified } from '../generated-code.ts';
import { installedPackageOf } from './installed-paths.ts';
import { dependenciesIn, manifestIn, mappedTargets } from '../resolution/manifest.ts';
import { findFirst, findModule, isDeclaration } from '../resolution/source-paths.ts';
import { NEST_TRANSPORT, requiresClient, wrapsClient } from './wrapper-manifests.ts';

const SCRIPT = /\.[cm]?[jt]sx?$/;

const limitFor = (folder: string): number => MAX_INSTALLED_FILES[wrapsClient(folder) ? 'wrapper' : 'other'];

function scriptsBehind(entry: string, folder: string, limit: number): string[] {
  const scriptsImportedBy = (file: string): string[] =>
    scanFile(file)
      .imports.filter(({ specifier }) => specifier.startsWith('.'))
      .flatMap(({ specifier }) => findModule(resolve(file, '..', specifier), folder) ?? [])
      .filter((imported) => isInside(folder, imported) && SCRIPT.test(imported));

  let count = 0;
  const files = reachableFrom([entry], (file) =>
    count++ < limit && obstacleIn(file) !== 'too-large' ? scriptsImportedBy(file) : [],
  );
  return [...files].slice(0, limit);
}

/** An entry of a package, and the scripts that it leads to by relative imports. */
export const filesBehind = perSnapshot((entry): readonly string[] => {
  const folder = installedPackageOf(entry);
  return folder === undefined ? [entry] : scriptsBehind(entry, folder, limitFor(folder));
});

/** The scripts and declaration files of a package, whether or not an entry leads to them. */
export const filesIn = (folder: string): string[] =>
  entriesIn(folder).flatMap((entry) => {
    if (entry.endsWith('/')) {
      return entry === 'node_modules/' ? [] : filesIn(join(folder, entry.slice(0, -1)));
    }
    return SCRIPT.test(entry) ? join(folder, entry) : [];
  });

/**
 * `return this.producer;` or `(options) => kafka.producer(options)`, but not
 * `return this.producer.send(record)`.
 */
const RETURNED_PRODUCER =
  /(?:\breturn\b|=>(?! ?\{)) ?(?:[^;\n]{0,200}\.producer\(|[\w$.#]*producer\s*[;}]|new [\w$.]*producer\()/i;
const EXPORTED_PRODUCER = /\b(?:export (?:const|let|var) |exports\.)[\w$]*producer ?=/i;

/** Whether a file has a Kafka transaction, or gives a producer or the client itself to its callers. */
function exposesKafka(file: string): boolean {
  const text = readSource(file, MAX_SCANNED_BYTES) ?? '';
  if (!mentionsProducer(text)) return false;
  const { spelling, stars, forwarded } = scanFile(file);
  return (
    spelling.isKafkaLike ||
    spelling.declaresTransaction ||
    [...stars, ...forwarded.values()].some(isClientPackage) ||
    [RETURNED_PRODUCER, EXPORTED_PRODUCER].some((sign) => sign.test(text))
  );
}

/** Whether a file makes a wrapper of a package that lists no client for run time. */
function hasRunnerOrTransport(file: string, folder: string): boolean {
  const { runner, spelling } = scanFile(file);
  return runner !== undefined || (spelling.isKafkaLike && dependenciesIn(folder).has(NEST_TRANSPORT));
}

/**
 * Whether a package is read. If it does not require a client, its code decides: a framework may use Kafka
 * only as an internal transport, NestJS's transport may serve another broker, and the runner needs only a
 * client's types.
 */
export function isWrapper(folder: string, entry: string): boolean {
  if (requiresClient(folder)) return true;
  // Reading all scripts of a framework is much faster than scanning them for imports.
  if (wrapsClient(folder)) return filesIn(folder).some(exposesKafka) && filesBehind(entry).some(exposesKafka);
  return filesBehind(entry).some((file) => hasRunnerOrTransport(file, folder));
}

/** A file with a transaction that would make a wrapper of its package, if the search went that far. */
export const findUnsearchedTransaction = perSnapshot((entry): string | undefined => {
  const folder = installedPackageOf(entry);
  if (folder === undefined) return undefined;
  const hasTransaction = (file: string): boolean =>
    mentionsTransactions(file) &&
    (wrapsClient(folder) ? exposesKafka(file) : hasRunnerOrTransport(file, folder));
  if (filesBehind(entry).length < limitFor(folder) || !filesIn(folder).some(hasTransaction)) return undefined;
  return scriptsBehind(entry, folder, Infinity).slice(limitFor(folder)).find(hasTransaction);
});

/** Why the code of a wrapper is not read. */
export type Obstacle =
  | 'too-large'
  | 'too-deep'
  | 'minified'
  | 'es5'
  | 'inlined-client'
  | 'other-compiler'
  | 'unparsable'
  | 'linked'
  | 'missing'
  | 'archived'
  | 'not-understood';

const MARKS: readonly (readonly [Obstacle, RegExp])[] = [
  // esbuild's `__toCommonJS`, with shortened names
  ['minified', /\bmodule\.exports ?= ?[\w$]{1,2}\([\w$]{1,2}\);/],
  ['inlined-client', new RegExp(`node_modules/(?:${CLIENT_PACKAGES.join('|')})/\\S+js\\r?\\n\\s*var `)],
  ['es5', /_generator\)?\(this, function|__extends\)?\([\w$]+, _super\)|regeneratorRuntime/],
  // webpack and ncc, UMD, and the helper that Sucrase writes for `?.`
  [
    'other-compiler',
    /function __(?:webpack|nccwpck)_require__\(|factory\((?:require, )?exports\b|\b_(?:asyncO|o)ptionalChain\(\[/,
  ],
];

/** Why an installed file is not read, as far as that shows without parsing it. */
export const obstacleIn = perSnapshot((file): Obstacle | undefined => {
  if ((versionOf(file)?.size ?? 0) > MAX_FILE_BYTES) return 'too-large';
  const text = readSource(file);
  if (text === undefined) return 'unparsable';
  return isMinified(text) ? 'minified' : MARKS.find(([, mark]) => mark.test(text))?.[0];
});

/** A file that cannot even be searched counts too. */
export const mentionsTransactions = (file: string): boolean =>
  /transaction/i.test(readSource(file, MAX_SCANNED_BYTES) ?? 'transaction');

export interface UnreadableFile {
  readonly file: string;
  readonly obstacle: Obstacle;
  /** The function or the export that was not understood. */
  readonly name?: string;
}

const declaresValues = (declarations: string | undefined): boolean =>
  declarations !== undefined &&
  /\bdeclare (?:abstract |async )?(?:class|function)\b/.test(readSource(declarations) ?? '');

/**
 * A script that is empty or absent, although a file re-exports it or its declaration file has classes or
 * functions.
 */
function findMissingScript(file: string): string | undefined {
  if (isDeclaration(file)) {
    return undefined;
  }
  if (versionOf(file)?.size === 0) {
    return declaresValues(declarationsOf(file)) ? file : undefined;
  }
  const { imports, stars, forwarded } = scanFile(file);
  return findFirst(imports, ({ specifier }) => {
    const path = resolve(file, '..', specifier);
    if (!specifier.startsWith('.') || !file.endsWith('js')) {
      return undefined;
    }
    const found = findModule(path, installedPackageOf(file) ?? path);
    if (found === undefined) {
      return [...stars, ...forwarded.values()].includes(specifier) ? path : undefined;
    }
    // JSDoc may import a declaration file that has no script.
    const isInCode = (): boolean =>
      (readSource(file) ?? '').replace(/\/\*[^]*?\*\//g, '').includes(specifier);
    return isDeclaration(found) && declaresValues(found) && isInCode() ? scriptBeside(found) : undefined;
  });
}

/**
 * The file that keeps a wrapper from being read. A file that has nothing to do with transactions is only
 * unknown code.
 */
export const unreadableBehind = perSnapshot((entry): UnreadableFile | undefined => {
  if (installedPackageOf(entry) === undefined) return { file: entry, obstacle: 'linked' };
  const files = filesBehind(entry);
  for (const file of files) {
    const obstacle = obstacleIn(file);
    if (obstacle && (file === entry || mentionsTransactions(file))) return { file, obstacle };
  }
  const missing = findFirst(files, findMissingScript);
  return missing === undefined ? undefined : { file: missing, obstacle: 'missing' };
});

export const isInstalledDeclaration = (file: string): boolean =>
  isDeclaration(file) && installedPackageOf(file) !== undefined;

export const scriptBeside = (declarations: string): string =>
  declarations.replace(/\.d\.([cm]?)ts$/, '.$1js');

export const declarationsBeside = (script: string): string | undefined =>
  ['.d.$1ts', '.d.ts']
    .map((end) => script.replace(/\.([cm]?)js$/, end))
    .find((file) => isDeclaration(file) && isFile(file));

/** The declaration file with the types that a compiler has removed from an installed script. */
export function declarationsOf(script: string): string | undefined {
  const folder = installedPackageOf(script);
  if (folder === undefined || !script.endsWith('js')) return undefined;
  const { types, typings, exports } = manifestIn(folder) ?? {};
  return (
    declarationsBeside(script) ??
    stringsOf([types, typings, ...(exports ? mappedTargets(folder, 'exports', '', ['types', 'import']) : [])])
      .map((path) => join(folder, path))
      .find((file) => isDeclaration(file) && isInside(folder, file) && isFile(file))
  );
}
