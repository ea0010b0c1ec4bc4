/*
 * What is known of each file without parsing it. A scan outlives its snapshot, so saving one file does not
 * make an editor read all others again.
 */
import type { ClientId } from '../../clients/index.ts';
import { MAX_SCANNED_BYTES } from '../coverage-limits.ts';
import { installedPackageOf } from './installed/installed-paths.ts';
import { spellingOf, type Spelling } from './spelling.ts';
import { derivedClassesIn, type DerivedClass } from './derived-classes.ts';
import { perSnapshot } from './snapshot.ts';
import { readSource, versionOf } from './file-system.ts';
import { importsIn, type ScannedImports } from './import-scan.ts';
import { runnerIn } from './installed/installed-runner.ts';
import {
  withoutCommentLines,
  declaredExportsIn,
  decorationsIn,
  exportedTypesIn,
  compiledExportsIn,
  withoutEvidentComments,
} from './scan.ts';

const MAX_KEPT_SCANS = 50_000;

interface Scan extends ScannedImports {
  readonly spelling: Spelling;
  /** The client, if the file is a printed transaction runner. */
  readonly runner: ClientId | undefined;
  /** The names of the interfaces, types and abstract classes that it exports. */
  readonly exportedTypes: readonly string[];
  readonly derivedClasses: readonly DerivedClass[];
  readonly decorations: readonly string[];
  /** It calls `exit()`, or declares a function such as `shutdown(): never`. */
  readonly mayExit: boolean;
}

const EXIT = /\bexit\(|\)\s*(?::|=>)\s*(?:Promise<)?never\b/;

function scanText(text: string, file: string): Scan {
  const isInstalled = installedPackageOf(file) !== undefined;
  const code = isInstalled ? withoutEvidentComments(text) : withoutCommentLines(text);
  return {
    ...importsIn(isInstalled ? code : text, isInstalled),
    spelling: spellingOf(code),
    runner: runnerIn(text, file)?.client,
    exportedTypes: exportedTypesIn(code),
    derivedClasses: derivedClassesIn(code),
    decorations: decorationsIn(code),
    mayExit: EXIT.test(code),
  };
}

const kept = new Map<string, { readonly stamp: string | undefined; readonly scan: Scan }>();

export const scanFile = perSnapshot((file): Scan => {
  const stamp = versionOf(file)?.stamp;
  const known = kept.get(file);
  if (known && known.stamp === stamp) return known.scan;
  if (kept.size >= MAX_KEPT_SCANS) kept.clear();
  const scan = scanText(readSource(file, MAX_SCANNED_BYTES) ?? '', file);
  kept.set(file, { stamp, scan });
  return scan;
});

/** The names of the exports that a file declares itself, among other words. Search it with `mentions`. */
export const declaredExportsOf = perSnapshot((file): string => {
  const text = readSource(file, MAX_SCANNED_BYTES) ?? '';
  const isInstalled = installedPackageOf(file) !== undefined;
  const code = isInstalled ? withoutEvidentComments(text) : withoutCommentLines(text);
  const compiled = isInstalled ? compiledExportsIn(code) : '';
  return [declaredExportsIn(code), compiled, ...scanFile(file).renamed].join(' ').trim();
});
