/* Parses and lowers dependencies, and caches their IR for the process. */
import { createRequire } from 'node:module';
import { join, sep } from 'node:path';
import type { TSESTree } from '@typescript-eslint/utils';
import { parse } from 'acorn';
import { oncePer } from '../../support/memoize.ts';
import { MAX_FILE_BYTES } from '../coverage-limits.ts';
import type { IrModule } from '../ir/instructions.ts';
import { lowerModule } from '../ir/lower.ts';
import { withinStack } from '../../support/syntax/within-stack.ts';
import { restoreSourceSyntax } from './installed/build-output/restore.ts';
import { readSource, versionOf } from './file-system.ts';
import { generatedKindOf } from './generated-code.ts';
import { installedPackageOf } from './installed/installed-paths.ts';
import { obstacleIn } from './installed/installed-wrappers.ts';
import { loadOwnParser, withoutSourcePhase } from './typescript-parser.ts';

/** The part of an ESLint parser that gives a syntax tree. */
export interface Parser {
  parse?(text: string, options: object): unknown;
  parseForESLint?(text: string, options: object): { ast: unknown };
}

export function parseJavaScript(text: string): TSESTree.Program {
  return parse(text, {
    ecmaVersion: 'latest',
    sourceType: 'script',
    ranges: true,
    locations: true,
    allowReturnOutsideFunction: true,
    allowAwaitOutsideFunction: true,
    allowImportExportEverywhere: true,
  }) as unknown as TSESTree.Program;
}

/**
 * The typescript-estree that a loaded typescript-eslint parser is built on. It gives the same tree without
 * tokens and scopes, in about half the time. Any other parser is returned as it is.
 */
const estreeParserBehind = oncePer((parser: Parser): Parser => {
  const owner = Object.values(createRequire(import.meta.url).cache).find(
    (module) =>
      module?.id.includes(`typescript-eslint${sep}parser`) &&
      module.children.some(isEstree) &&
      (module.exports as Parser).parseForESLint === parser.parseForESLint,
  );
  return (owner?.children.find(isEstree)?.exports as Parser | undefined) ?? parser;
});

const isEstree = ({ id }: NodeJS.Module): boolean =>
  id.endsWith(join('typescript-estree', 'dist', 'index.js'));

function parseWith(parser: Parser | undefined, text: string, file: string): TSESTree.Program | undefined {
  const options = {
    filePath: file,
    range: true,
    loc: true,
    ecmaVersion: 'latest',
    sourceType: 'module',
    ecmaFeatures: { jsx: !/\.[cm]?ts$/.test(file) },
    lib: [],
    loggerFn: false,
    jsDocParsingMode: 'none',
  };
  return (parser?.parse?.(text, options) ?? parser?.parseForESLint?.(text, options).ast) as
    TSESTree.Program | undefined;
}

/**
 * Tries the fastest parser that may fit first, then the linter's own, then the package's TypeScript parser.
 */
function parseSource(text: string, file: string, parser: Parser | undefined): TSESTree.Program | undefined {
  const attempts = [
    () => (/\.[cm]?js$/.test(file) ? parseJavaScript(text) : undefined),
    () => parseWith(parser && estreeParserBehind(parser), text, file),
    () => parseWith(loadOwnParser(), withoutSourcePhase(text), file),
  ];
  for (const attempt of attempts) {
    try {
      const ast = attempt();
      if (ast) return ast;
    } catch {
      // The next parser may know the syntax.
    }
  }
  return undefined;
}

/** The cache holds the IR of this many bytes of source at most; the least recently used goes first. */
const MAX_CACHED_BYTES = 4_000_000;

const cache = new Map<
  string,
  { readonly stamp: string; readonly size: number; readonly module: IrModule | undefined }
>();
let cachedBytes = 0;

function lowerFile(file: string, parser: Parser | undefined): IrModule | undefined {
  const text = readSource(file);
  const isInstalled = installedPackageOf(file) !== undefined;
  if (text === undefined || (isInstalled ? obstacleIn(file) : generatedKindOf(text))) return undefined;
  const ast = parseSource(text, file, parser);
  return (
    ast &&
    withinStack(() => {
      if (isInstalled && file.endsWith('js')) restoreSourceSyntax(ast, text, file);
      return lowerModule({ file, text, ast });
    })
  );
}

let parserCount = 0;
const idOf = oncePer<Parser, [], number>(() => ++parserCount);

/**
 * The IR of a file as it is on disk now; undefined if it cannot be read or parsed. `lowered` is that IR, if
 * the caller has it already.
 */
export function loadModule(
  file: string,
  parser: Parser | undefined,
  lowered?: IrModule,
): IrModule | undefined {
  // What one file's parser can read must not change the results of a file with another parser.
  const key = `${parser ? idOf(parser) : 0} ${file}`;
  const version = versionOf(file);
  const known = cache.get(key);
  // A map keeps the order of insertion, so deleting and adding an entry makes it the most recently used.
  if (cache.delete(key)) cachedBytes -= known?.size ?? 0;
  if (!version || version.size > MAX_FILE_BYTES) return undefined;
  const module = known?.stamp === version.stamp ? known.module : (lowered ?? lowerFile(file, parser));
  cache.set(key, { ...version, module });
  cachedBytes += version.size;
  for (const [oldest, { size }] of cache) {
    if (cachedBytes <= MAX_CACHED_BYTES) break;
    cache.delete(oldest);
    cachedBytes -= size;
  }
  return module;
}
