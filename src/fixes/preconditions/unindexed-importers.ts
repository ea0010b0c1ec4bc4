/*
 * Searches a project for the importers that a package's index does not have: other packages, scripts without
 * an extension, components, and computed paths such as `require(join(__dirname, name))`.
 *
 * Some fixes are safe only if nothing calls their function, so in case of doubt a file counts as imported.
 */
import { basename, dirname, extname, join, parse, resolve } from 'node:path';
import { MAX_INDEXED_FILES, MAX_SCANNED_BYTES } from '../../analysis/coverage-limits.ts';
import { codeFilesBelow } from '../../analysis/project/code-files.ts';
import { scanFile } from '../../analysis/project/file-scan.ts';
import { loadLibrary } from '../../analysis/project/load-library.ts';
import { perSnapshot } from '../../analysis/project/snapshot.ts';
import { foldersUpTo, isFile, isInside, readSource } from '../../analysis/project/file-system.ts';
import { stringsOf } from '../../analysis/project/resolution/config-file.ts';
import {
  dependenciesIn,
  manifestIn,
  packageFolderOf,
  runTimeDependenciesIn,
  splitSpecifier,
} from '../../analysis/project/resolution/manifest.ts';
import { resolveSpecifier } from '../../analysis/project/resolution/resolver.ts';
import { findInPackage } from '../../analysis/project/resolution/source-paths.ts';
import { withoutCommentLines } from '../../analysis/project/scan.ts';
import { importedFiles } from '../../analysis/project/source-files.ts';
import type { FileLocation } from '../target.ts';

const SOURCE_FILE = /(?<!\.d)\.(?:[cm]?[jt]sx?|vue|svelte|astro)$/; // but not `.d.ts`
const GENERATED = /^(?:dist|coverage|\.git|\.yarn|\.pnp\..*)$/;

/**
 * A `require` or an `import()` of a computed path. The first look-ahead rejects a single literal and `()`.
 * The second captures the rest of the line without consuming it, so that a later call there matches too.
 */
const COMPUTED_IMPORT =
  /(?:\brequire|(?<![\w$.])import)\s*\((?!\s*(?:(?:['"][^'"]*['"]|`[^`$]*`)\s*[,)]|\)))(?=\s*(.{0,300}))/g;
/** Functions and packages that load all the files of a folder. */
const FOLDER_IMPORT =
  /\b(?:require\.context|import\.meta\.glob)\b|['"](?:require-(?:all|dir|directory)|auto-load|@fastify\/autoload)['"]/;
/** The folder at the start of a relative path, as in `'./locales/' + name`. */
const LEADING_FOLDER = /^['"`](\.[\w./-]*\/)/;
const BUILD_FOLDER = /\/(?:dist|build|lib|out)\//;
/** An argument that ends in `.json`, as in `name + '.json')`. */
const JSON_PATH = /^[^)?]*\.json['"`]\s*\)/;
const QUOTED_RELATIVE_PATH = /(?<=['"`])\.\.?\/[\w./-]+(?=['"`])/g;
/** The start of an import, up to the end of its specifier. */
const LITERAL_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`][^'"`\n]*/g;
/** The end of a string such as `'bus.js'` or `` `${folder}/bus.js` ``. */
const QUOTED_FILE_NAME = /['"`/\\]([\w.-]+)\.[cm]?[jt]sx?(?=['"`])/g;

const mayBeCode = (file: string): boolean =>
  SOURCE_FILE.test(file) ||
  basename(dirname(file)) === 'bin' ||
  (extname(file) === '' && readSource(file)?.startsWith('#!') === true);

/** The code of all packages below a root. */
const codeFilesIn = perSnapshot((root): readonly string[] =>
  codeFilesBelow(
    root,
    root,
    (path, isFolder) => !GENERATED.test(basename(path)) && (isFolder || mayBeCode(path)),
  ),
);

/** The text of the arguments of a file's computed imports. An import of a whole folder gives `''`. */
const computedPathsIn = perSnapshot((file): readonly string[] => {
  const pathsIn = (code: string): string[] =>
    FOLDER_IMPORT.test(code) ? [''] : Array.from(code.matchAll(COMPUTED_IMPORT), ([, path = '']) => path);
  const text = readSource(file, MAX_SCANNED_BYTES) ?? '';
  // Most files have no match, which saves removing their comments.
  return pathsIn(text).length > 0 ? pathsIn(withoutCommentLines(text)) : [];
});

/** Whether a computed import in `loader` may load a file. A JSON path or one into another folder cannot. */
function mayLeadTo(file: string, argument: string, loader: string): boolean {
  const folder = LEADING_FOLDER.exec(argument)?.[1];
  // A build's output folder may hold the compiled file.
  const isElsewhere =
    folder !== undefined && !BUILD_FOLDER.test(folder) && !isInside(resolve(dirname(loader), folder), file);
  return !isElsewhere && !JSON_PATH.test(argument);
}

/**
 * Whether a file has a relative path that ends in a name, and that is no import of another source. Examples
 * are `require('../dist/bus')`, and `load('./bus.cjs')` after `createRequire`.
 */
function hasPathTo(name: string, other: string, root: string): boolean {
  const isNamesake = (path: string): boolean => parse(path).name === name || basename(path) === name;
  const paths = readSource(other)?.match(QUOTED_RELATIVE_PATH) ?? [];
  return (
    paths.some(isNamesake) &&
    !importedFiles(other, root).some((target) => isNamesake(target) && codeFilesIn(root).includes(target))
  );
}

/** Whether an import that is not resolved may be an alias of a file, as `@lib/bus` is of bus.js. */
const hasAliasOf = (name: string, other: string, root: string): boolean =>
  scanFile(other).imports.some(
    ({ specifier }) =>
      specifier.includes('/') &&
      parse(specifier).name === name &&
      !dependenciesIn(packageFolderOf(dirname(other), root)).has(splitSpecifier(specifier)?.name ?? '') &&
      resolveSpecifier(specifier, other, root).kind !== 'file',
  );

/** The names, without folder and extension, of the source files that a file has in strings of no import. */
const namedFilesIn = perSnapshot((file): readonly string[] => {
  const text = readSource(file, MAX_SCANNED_BYTES) ?? '';
  return Array.from(text.replaceAll(LITERAL_IMPORT, '').matchAll(QUOTED_FILE_NAME), ([, name = '']) => name);
});

/** Whether another file has a file's name in a string, as in `join(__dirname, 'hooks', 'bus.js')`. */
export function isNamedInOtherFile({ file, root }: FileLocation): boolean {
  const { name } = parse(file);
  return (
    isFile(file) && codeFilesIn(root).some((other) => other !== file && namedFilesIn(other).includes(name))
  );
}

/**
 * Whether a project has no code but one file, and files such as `eslint.config.js`. Tests and files that git
 * ignores count as code here, and so does a file that imports itself.
 */
export function isOnlySourceFile({ file, root }: FileLocation): boolean {
  if (!isFile(file)) return true; // nothing can load a text that exists only in the linter
  const isOther = (other: string): boolean =>
    resolve(other) !== file && !basename(other).includes('.config.');
  if (codeFilesIn(root).some(isOther) || importedFiles(file, root).includes(file)) return false;

  const { globSync } = loadLibrary('tinyglobby');
  return !globSync('**/*.{js,jsx,cjs,mjs,ts,tsx,cts,mts}', {
    cwd: root,
    absolute: true,
    ignore: '**/node_modules',
  }).some(isOther);
}

/**
 * Whether a file's package has a run-time dependency, which could load the file and call its exports. ESLint
 * and its plugins do not count, since `npm install` without `--save-dev` lists them there too.
 */
export function mayBeLoadedByDependency({ file, root }: FileLocation): boolean {
  const names = [...foldersUpTo(dirname(file), root)].flatMap(runTimeDependenciesIn);
  return isFile(file) && names.some((name) => !name.includes('eslint'));
}

/** The paths in an `exports` map, for all its subpaths and conditions. */
const targetsIn = (map: unknown): string[] =>
  typeof map === 'object' && map !== null ? Object.values(map).flatMap(targetsIn) : stringsOf(map);

/**
 * Whether the users of a package may load a file, because the package has an entry file. `npm init` writes a
 * `main` for applications too, so that file must exist. Of a private package only the entry files count, and
 * what those import is found as any import is.
 */
export function isExposedByEntryFile({ file, root }: FileLocation): boolean {
  const folder = packageFolderOf(dirname(file), root);
  const manifest = manifestIn(folder);
  if (!manifest || !isFile(file)) return false;

  const paths = [...targetsIn(manifest['exports']), ...stringsOf(manifest['main']), 'index.js'];
  // A pattern such as `"./*": "./dist/*.js"` may stand for any file.
  const entries = paths.map((path) =>
    path.includes('*') ? file : findInPackage(join(folder, path), folder, root),
  );
  return manifest['private'] === true ? entries.includes(file) : entries.some(Boolean);
}

export function mayHaveUnindexedImporter(file: string, root: string): boolean {
  // Nothing can load a text that exists only in the linter.
  if (!isFile(file)) return false;
  const ownPackage = packageFolderOf(dirname(file), root);
  const packageName = manifestIn(ownPackage)?.['name'];

  function mayLoadFile(other: string): boolean {
    if (importedFiles(other, root).includes(file) || hasAliasOf(parse(file).name, other, root)) return true;
    const otherPackage = packageFolderOf(dirname(other), root);
    if (typeof packageName === 'string' && dependenciesIn(otherPackage).has(packageName)) return true;
    // To build a path into the package `plugins/mail`, a file must be in one of those folders, or name one.
    const mayReachPackage =
      isInside(ownPackage, other) ||
      dirname(other) === dirname(ownPackage) ||
      [ownPackage, dirname(ownPackage)].some((folder) => readSource(other)?.includes(basename(folder)));
    return (
      mayReachPackage &&
      (computedPathsIn(other).some((argument) => mayLeadTo(file, argument, other)) ||
        hasPathTo(parse(file).name, other, root))
    );
  }

  const files = codeFilesIn(root);
  return files.length > MAX_INDEXED_FILES || files.some((other) => other !== file && mayLoadFile(other));
}
