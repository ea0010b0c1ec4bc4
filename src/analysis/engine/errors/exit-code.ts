/*
 * `process.exitCode = 1` only says how the process will end. It does not stop a server, a queue or a
 * consumer.
 */
import type { Site } from '../../domain/sites.js';
import { libraryNameOf, type Value } from '../../domain/values.js';
import { find } from '../../project/references.js';
import { behaviourOf } from '../entry-points/entry-kinds.js';
import type { Interpreter } from '../interpreter.js';
import { runState } from '../run-state.js';

export const isProcess = (value: Value): boolean => /^process:?$/.test(libraryNameOf(value) ?? '');

/**
 * Where an entry point that is called again sets the exit code, and no `if (process.exitCode)` can react.
 */
export const ignoredExitCodesOf = runState(() => new Set<Site>());

export function noteExitCode(interpreter: Interpreter, owner: Value, name: string, site: Site): void {
  const { entry, project } = interpreter;
  if (name !== 'exitCode' || !isProcess(owner) || !entry || !behaviourOf(entry).repeats) return;
  const modules = [project.linted.file, site.at.file].flatMap((file) => project.modulesNear(file, name));
  if (modules.every((module) => find(module, 'load', name).length === 0)) {
    ignoredExitCodesOf(interpreter).add(site);
  }
}
