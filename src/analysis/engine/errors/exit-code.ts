/*
 * `process.exitCode = 1` only says how the process will end. It does not stop a server, a queue or a
 * consumer.
 */
import type { Site } from '../../domain/sites.js';
import { libraryNameOf, type Value } from '../../domain/values.js';
import { find } from '../../project/references.js';
import { behaviourOf } from '../entry-points/entry-kinds.js';
import type { Interpreter } from '../interpreter.js';

export const isProcess = (value: Value): boolean => /^process:?$/.test(libraryNameOf(value) ?? '');

/**
 * Whether a handler that is called again sets the exit code, and no code such as `if (process.exitCode)`
 * reacts.
 */
export function isIgnoredExitCode(
  { entry, project }: Interpreter,
  owner: Value,
  name: string,
  site: Site,
): boolean {
  if (name !== 'exitCode' || !isProcess(owner) || !behaviourOf(entry).repeats) return false;
  const modules = [project.linted.file, site.at.file].flatMap((file) => project.modulesNear(file, name));
  return !modules.some((module) => find(module, 'load', name).length > 0);
}
