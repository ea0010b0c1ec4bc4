import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Writes a tsconfig.json for some files, and returns its path. A checkout's own may omit files, or extend a
 * package that is not installed.
 *
 * @param folder - Where to write it.
 */
export function tsconfigFor(files: readonly string[], folder: string): string {
  const tsconfig = join(folder, 'tsconfig.json');
  const compilerOptions = {
    target: 'esnext',
    module: 'preserve',
    jsx: 'preserve',
    allowJs: true,
    strict: true,
  };
  writeFileSync(tsconfig, JSON.stringify({ compilerOptions, files }));
  return tsconfig;
}
