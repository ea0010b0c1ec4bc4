/*
 * `process.exitCode = 1` only says how the process will end. It does not stop a server, a queue or a
 * consumer.
 */
import type { Site } from '../../domain/sites.ts';
import { libraryNameOf, type Value } from '../../domain/values.ts';
import { find } from '../../project/references.ts';
import { behaviourOf } from '../entry-points/entry-kinds.ts';
import type { Interpreter } from '../interpreter.ts';
import { runState } from '../run-state.ts';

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
