/* What the path of a file says about the installed package that it is in. */

/** The folder of the installed package that a file is in. */
export const installedPackageOf = (file: string): string | undefined =>
  file.includes('node_modules')
    ? /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/.exec(file)?.[0]
    : undefined;

/**
 * Whether a file is in an installed package, seen from a file of the project. The project may itself lie in a
 * `node_modules`.
 */
export function isInstalledFor(projectFile: string, file: string): boolean {
  const folder = installedPackageOf(file);
  return folder !== undefined && folder !== installedPackageOf(projectFile);
}

/**
 * An installed path as it would be imported, such as `@acme/kafka/dist/index.js`. It is the same with every
 * package manager.
 */
export const importPathOf = (path: string): string =>
  path.replace(/^.*[\\/]node_modules[\\/]/, '').replaceAll('\\', '/');

export const packageNameOf = (file: string): string => importPathOf(installedPackageOf(file) ?? file);
