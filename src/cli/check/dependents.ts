/* `--dependents`: finds the files whose reports may change when the selected files do. */
import { resolve } from 'node:path';
import { dependentTests } from '../../analysis/index.ts';
import { realPathOf } from '../../analysis/project/file-system.ts';
import type { Configuration } from '../configuration.ts';
import { findFiles } from '../find-files.ts';
import { listedByGit } from '../git-files.ts';
import type { Selection } from '../selected-files.ts';
import { contextOf, readSourceFile, reasonNotToParse, type SourceFile } from '../source-file.ts';

/**
 * Returns a test for the files that git does not track, and that are thus no part of the next commit. If git
 * tracks none of the changed files, the run is not for a commit, and the test is false for every file.
 */
function uncommittedTest(cwd: string, changed: ReadonlySet<string>): (path: string) => boolean {
  const folder = realPathOf(cwd);
  const tracked = new Set(listedByGit(folder, ['--cached'])?.map((name) => resolve(folder, name)));
  const isCommit = !changed.isDisjointFrom(tracked);
  return (path) => isCommit && !tracked.has(realPathOf(path));
}

/** Yields the other files of the working directory that are analysed and depend on the selected ones. */
export async function* dependentsOf(
  { paths, excluded }: Selection,
  configuration: Configuration,
): AsyncGenerator<SourceFile> {
  const { cwd } = configuration;
  const changed = new Set(findFiles(paths, cwd).files.map(realPathOf));
  const { mayDepend, isDependent } = dependentTests(changed, cwd);
  const isOutsideCommit = uncommittedTest(cwd, changed);
  for (const path of findFiles(['.'], cwd, excluded, { mayBeEmpty: true }).files) {
    // The configuration is looked up last: that of a file which is no dependent need not exist or load.
    if (
      changed.has(realPathOf(path)) ||
      isOutsideCommit(path) ||
      !mayDepend(path) ||
      !(await configuration.covers(path))
    ) {
      continue;
    }
    const file = await readSourceFile(path, configuration);
    // `isDependent` may execute the file's importers, so it comes last.
    if ('text' in file && !reasonNotToParse(file) && isDependent(file.text, contextOf(file))) yield file;
  }
}
