/*
 * Recognises a package that uses an installed wrapper, but none of its transactions. The wrapper then need
 * not be parsed.
 */
import { dirname } from 'node:path';
import { reachableFrom } from '../../support/work-list.ts';
import { perProject } from '../project/snapshot.ts';
import { scanFile } from '../project/file-scan.ts';
import { readSource } from '../project/file-system.ts';
import { packageFolderOf } from '../project/resolution/manifest.ts';
import { sourcesWithWrappers } from '../project/package-index.ts';
import { isOwnPath } from '../project/resolution/packages.ts';
import { mentions, withoutCommentLines } from '../project/scan.ts';
import { importedFiles, exportersFor } from '../project/source-files.ts';
import { isDeclaration } from '../project/resolution/source-paths.ts';
import { transactingNamesIn } from '../project/installed/wrapper-outline.ts';
import { mayExpose } from './transaction-files.ts';

/** A wrapper's class may call the methods of a subclass inside a transaction. */
const mayExtendWrapper = (file: string, root: string): boolean =>
  scanFile(file).derivedClasses.length > 0 &&
  exportersFor(file, root).some((exporter) => !isOwnPath(exporter, root)) &&
  mentions(readSource(file) ?? '', 'extends');

/**
 * The sources of a package and all that they import, if no transaction can begin in any of them. Otherwise
 * none.
 */
const filesWithoutTransactions = perProject((folder, root): ReadonlySet<string> => {
  const files = [
    ...reachableFrom(sourcesWithWrappers(folder, root), (file) => [
      ...importedFiles(file, root),
      ...exportersFor(file, root),
    ]),
  ];
  const isWrapperCode = (file: string): boolean => !isOwnPath(file, root) && !isDeclaration(file);
  if (files.some((file) => !isWrapperCode(file) && mayExpose(file, root))) return new Set();

  // Undefined if the wrappers' names do not tell which code begins a transaction.
  const names = transactingNamesIn(files.filter(isWrapperCode));
  const projectFiles = files.filter((file) => isOwnPath(file, root));
  const mayTransact = (file: string): boolean => {
    const code = withoutCommentLines(readSource(file) ?? '');
    return !names || names.some((name) => mentions(code, name)) || mayExtendWrapper(file, root);
  };
  return new Set(projectFiles.some(mayTransact) ? [] : projectFiles);
});

/**
 * Whether a file's package imports a wrapper and has no transaction. False for a text that is not saved yet.
 */
export const hasOnlyUnusedWrappers = (file: string, text: string, root: string): boolean =>
  filesWithoutTransactions(packageFolderOf(dirname(file), root), root).has(file) && readSource(file) === text;
