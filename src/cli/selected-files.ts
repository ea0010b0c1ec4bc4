/* Reads all the files that the arguments of a command name. */
import { MAX_SCANNED_BYTES } from '../analysis/coverage-limits.ts';
import { readSource } from '../analysis/project/file-system.ts';
import { mentionsKafkaApi } from '../analysis/name-guesses/kafka.ts';
import type { Configuration } from './configuration.ts';
import { findFiles } from './find-files.ts';
import type { Progress } from './terminal/progress.ts';
import { readSourceFile, type SkippedFile, type SourceFile } from './source-file.ts';
import { UsageError } from './usage-error.ts';

export interface Selection {
  /** Files, folders and globs. */
  readonly paths: readonly string[];
  /** Patterns to leave out, in the syntax of .gitignore. */
  readonly excluded?: readonly string[] | undefined;
  /** Gets the path of each Vue, Svelte or Astro file. These are not yielded. */
  readonly onComponent?: (path: string) => void;
  /** Gets the path of each file that the ESLint configuration leaves out, and that is not yielded. */
  readonly onIgnored?: (path: string) => void;
}

/** Whether a skipped file is worth a note: it mentions Kafka's API, or cannot be scanned. */
function mayConcernKafka(path: string): boolean {
  const text = readSource(path, MAX_SCANNED_BYTES);
  return text === undefined || mentionsKafkaApi(text);
}

async function ignoresAll(files: readonly string[], { configOf }: Configuration): Promise<boolean> {
  for (const file of files) if (await configOf(file)) return false;
  return true;
}

/**
 * Yields each file, or a message for one that cannot be read. A file that the ESLint configuration ignores,
 * and a generated one that has nothing to do with Kafka, is yielded only if it is named.
 *
 * @throws UsageError if a path matches nothing, or the configuration is wrong.
 */
export async function* selectedFiles(
  { paths, excluded, onComponent, onIgnored }: Selection,
  configuration: Configuration,
  progress: Progress,
): AsyncGenerator<SourceFile | SkippedFile | string> {
  const { files, named, components, errors } = findFiles(paths, configuration.cwd, excluded);
  yield* errors;
  for (const path of components) onComponent?.(path);
  // If a configuration that the user has not asked for ignores every file, the defaults apply instead.
  const wantsAll = configuration.isOptional && (await ignoresAll(files, configuration));
  let ignored = 0;
  for (const [index, path] of files.entries()) {
    const file = await readSourceFile(path, configuration, wantsAll || named.has(path));
    if ('failure' in file) {
      yield file.message;
    } else if ('text' in file) {
      progress.show('Reading', index, files.length, file.name);
      yield file;
    } else if (named.has(path)) {
      yield file;
    } else if (file.kind === 'ignored') {
      ignored++;
      onIgnored?.(path);
    } else if (file.hasTransaction ?? mayConcernKafka(path)) {
      yield file;
    }
  }
  const what = configuration.needsRules ? "turns on none of the plugin's rules for the" : 'ignores all';
  if (ignored > 0 && ignored === files.length) {
    throw new UsageError(`The ESLint configuration ${what} files matching '${paths.join("', '")}'.`);
  }
}
