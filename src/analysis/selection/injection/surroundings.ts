/*
 * Finds the files from which a file can get a producer or a publisher, by import or by injection. Nothing is
 * parsed.
 */
import { MAX_INJECTION_DISTANCE } from '../../coverage-limits.ts';
import { scanFile } from '../../project/file-scan.ts';
import { readSource } from '../../project/file-system.ts';
import { importsIn, type ScannedImport } from '../../project/import-scan.ts';
import { decoratorsNear, importersOf } from '../../project/package-index.ts';
import { withoutCommentLines, mentions } from '../../project/scan.ts';
import { exportersOf } from '../../project/source-files.ts';
import { reachesKafka } from '../transaction-files.ts';

/**
 * Matches code that awaits, catches, throws or may have an error-first callback: a function after a comma, or
 * `if (error)`. The importers of other code are not searched for an injected publisher.
 */
const WAITS_OR_CATCHES =
  /\b(?:await|catch|then|throw)\b|,\s*(?:function\b|(?:[\w$]+|\([^()]+\)(?:: \w+)?)\s*=>)|\bif\s*\(!?[\w$]+\)/;

export interface Surroundings {
  readonly imports: readonly ScannedImport[];
  /** The files that provide what it imports. */
  readonly exporters: readonly string[];
  /**
   * The files that attach something to a framework, or register it in a container, under a name that this
   * file mentions.
   */
  readonly decorators: readonly string[];
  /**
   * The files that may inject into it: the `decorators`, and the importers of this file or of those, if they
   * reach Kafka code. The most distant come first, since values are passed from there towards the file.
   */
  readonly importers: readonly string[];
}

/** Some files and their importers, as far as injection is followed. The nearest come first. */
export function withImporters(
  files: readonly string[],
  importersOfFile: (file: string) => readonly string[],
): Set<string> {
  const near = new Set(files);
  let level = [...near];
  for (let distance = 0; distance < MAX_INJECTION_DISTANCE; distance++) {
    const importers = new Set(level.flatMap((file) => importersOfFile(file)));
    level = [...importers].filter((importer) => !near.has(importer));
    for (const importer of level) near.add(importer);
  }
  return near;
}

/** The surroundings of a file, using `text` instead of its copy on disk. */
export function surroundingsOf(file: string, text: string, root: string): Surroundings {
  const code = withoutCommentLines(text);
  const { imports } = readSource(file) === text ? scanFile(file) : importsIn(text);
  const decorators = [...decoratorsNear(file, root)].flatMap(([name, files]) =>
    mentions(code, name) ? files : [],
  );
  const near = withImporters(WAITS_OR_CATCHES.test(code) ? [file, ...decorators] : [], (imported) =>
    importersOf(imported, root),
  );
  const importers = [...near].reverse().filter((other) => other !== file && reachesKafka(other, root));
  return { imports, exporters: exportersOf(imports, file, root), decorators, importers };
}
