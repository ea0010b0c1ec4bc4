/* `--dependents`. */
import { dependentTest } from '../../analysis/index.js';
import { realPathOf } from '../../modules/file-system.js';
import type { Configuration } from '../configuration.js';
import { findFiles } from '../find-files.js';
import type { Selection } from '../selected-files.js';
import { contextOf, readSourceFile, type SourceFile } from '../source-file.js';

/** Yields the other files of the working directory whose reports may depend on the selected ones. */
export async function* dependentsOf(
  { paths, excluded }: Selection,
  configuration: Configuration,
): AsyncGenerator<SourceFile> {
  const { cwd } = configuration;
  const changed = new Set(findFiles(paths, cwd).files.map(realPathOf));
  const isDependent = dependentTest(changed);
  for (const path of findFiles(['.'], cwd, excluded, { mayBeEmpty: true }).files) {
    const file = changed.has(realPathOf(path)) ? undefined : await readSourceFile(path, configuration);
    if (file && 'text' in file && isDependent(file.text, contextOf(file))) yield file;
  }
}
