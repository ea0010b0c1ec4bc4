/* The analysis takes an import that it cannot parse for unknown code. `check` names its syntax error. */
import type { Footprint } from '../../analysis/result.ts';
import type { Configuration } from '../configuration.ts';
import { findFiles, isSourceFile } from '../find-files.ts';
import { parseSourceFile, readSourceFile } from '../source-file.ts';

/** One message for each file of the project that an analysis needed, and that does not parse. */
export async function helperErrors(
  footprints: readonly Footprint[],
  configuration: Configuration,
  excluded: readonly string[] | undefined,
): Promise<string[]> {
  const { cwd } = configuration;
  const paths = [...new Set(footprints.flatMap(({ unloaded }) => unloaded))].filter(
    (path) => isSourceFile(path) && !/[\\/]node_modules[\\/]/.test(path),
  );
  const errors: string[] = [];
  for (const path of findFiles(paths, cwd, excluded).files) {
    if (!(await configuration.covers(path))) continue;
    const file = await readSourceFile(path, configuration);
    const parsed = 'text' in file ? parseSourceFile(file) : file;
    if ('failure' in parsed) errors.push(parsed.message);
  }
  return errors;
}
