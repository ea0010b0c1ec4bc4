/* The files from which a text can get a producer or a publisher. Nothing is parsed. */
import { scanFile } from '../project/file-scan.js';
import { readSource } from '../project/file-system.js';
import { importsIn, type ScannedImport } from '../project/import-scan.js';
import { decoratorsNear, importersOf } from '../project/package-index.js';
import { codeOf, mentions } from '../project/scan.js';
import { providersOf } from '../project/source-files.js';
import { reachesKafka } from './roots.js';

/** A value is followed through this many files on its way to the one that uses it. */
const MAX_DISTANCE = 3;

/** Code that neither waits, nor catches, nor has what may be an error-first callback has no mistake of its own to make with a publisher. */
const WAITS_OR_CATCHES =
  /\b(?:await|catch|then|throw)\b|,\s*(?:function\b|(?:[\w$]+|\([^()]+\)(?:: \w+)?)\s*=>)|\bif\s*\(!?[\w$]+\)/;

export interface Surroundings {
  readonly imports: readonly ScannedImport[];
  /** The files that provide what it imports. */
  readonly providers: readonly string[];
  /** The files that attach to a framework, or register in a container, something that it names. */
  readonly decorators: readonly string[];
  /** Those, and the files that import it or them, if they have to do with Kafka. The outermost come first, since values are handed inwards. */
  readonly importers: readonly string[];
}

/** The text takes the place of the file's copy on disk. */
export function surroundingsOf(file: string, text: string, root: string): Surroundings {
  const code = codeOf(text);
  const { imports } = readSource(file) === text ? scanFile(file) : importsIn(text);
  const decorators = [...decoratorsNear(file, root)].flatMap(([name, files]) =>
    mentions(code, name) ? files : [],
  );
  const near = new Set(WAITS_OR_CATCHES.test(code) ? [file, ...decorators] : []);
  for (let distance = 0; distance < MAX_DISTANCE; distance++)
    for (const importer of [...near].flatMap((one) => importersOf(one, root))) near.add(importer);
  const importers = [...near].reverse().filter((other) => other !== file && reachesKafka(other, root));
  return { imports, providers: providersOf(imports, file, root), decorators, importers };
}
