/*
 * Recognises JavaScript that a compiler has made from a source in the project. A change to it would be lost
 * in the next build.
 */
import { dirname, resolve } from 'node:path';
import { COMPILER_MARKS, MAP_COMMENT, MODULE_COMMENT } from '../compiler-marks.ts';
import { fieldsOf, stringsOf, type Fields } from '../resolution/config-file.ts';
import { isFile, readSource, realPathOf } from '../file-system.ts';
import { packageFolderOf } from '../resolution/manifest.ts';
import { projectRootOf } from '../resolution/project-root.ts';
import { findByPath, findUnbuilt, isDeclaration } from '../resolution/source-paths.ts';

function hasBundledSource(text: string, file: string, cwd: string): boolean {
  const source = MODULE_COMMENT.exec(text)?.[1];
  if (source === undefined) return false;
  const root = projectRootOf(file, cwd);
  return [root, packageFolderOf(dirname(file), root)].some((folder) => isFile(resolve(folder, source)));
}

/** The source map that a file's comment holds or names, and the folder in which its paths start. */
function sourceMapOf(text: string, file: string): { map: Fields | undefined; folder: string } | undefined {
  const url = MAP_COMMENT.exec(text)?.[1];
  if (url === undefined) return undefined;
  const inline = /^data:.*?;base64,(.*)/.exec(url)?.[1];
  try {
    const path = inline === undefined ? resolve(dirname(file), decodeURIComponent(url)) : file;
    const json = inline === undefined ? readSource(path) : Buffer.from(inline, 'base64').toString();
    return { map: fieldsOf(JSON.parse(json ?? '')), folder: dirname(path) };
  } catch {
    // A map that is missing or broken names no source.
    return undefined;
  }
}

function hasMappedSource(text: string, file: string): boolean {
  const { map, folder = '' } = sourceMapOf(text, file) ?? {};
  return stringsOf(map?.['sources'])
    .map((source) => resolve(folder, ...stringsOf(map?.['sourceRoot']), source))
    .some((source) => isFile(source) && realPathOf(source) !== file);
}

/** The TypeScript file of the same name, beside a file or where the package's build takes it from. */
function typedSourceOf(file: string, cwd: string): string | undefined {
  const root = projectRootOf(file, cwd);
  return [findByPath(file), findUnbuilt(file, packageFolderOf(dirname(file), root), root)].find(
    (source) => source !== undefined && /\.[cm]?tsx?$/.test(source) && !isDeclaration(source),
  );
}

/**
 * Whether a file is evidently compiled from another. A TypeScript file of the same name is not enough:
 * examples often come in both languages.
 *
 * @param file - A real path.
 */
export function isCompiled(text: string, file: string, cwd: string): boolean {
  if (!/\.[cm]?jsx?$/.test(file)) return false;
  if (hasBundledSource(text, file, cwd)) return true;
  const marks = COMPILER_MARKS.filter((mark) => mark.test(text));
  if (marks.length === 0) return false;
  if (hasMappedSource(text, file)) return true;
  const source = typedSourceOf(file, cwd);
  const original = source === undefined ? undefined : readSource(source);
  // A mark that the TypeScript file has too may be its author's style, so only the other marks count.
  return original !== undefined && marks.some((mark) => !mark.test(original));
}
