import { spawnSync } from 'node:child_process';

/** An option of `node` that makes it state another version. */
export function posingAs(version: string): string {
  const code = `Object.defineProperty(process.versions, "node", { value: "${version}" });`;
  return `--import=data:text/javascript,${encodeURIComponent(code)}`;
}

/** The version of the `nodejs` on the PATH, which a distribution may keep beside a newer `node`. */
export function versionOfNodejs(): string | undefined {
  const { status, stdout } = spawnSync('nodejs', ['--print', 'process.versions.node'], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}
