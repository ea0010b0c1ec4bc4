/* Calls from the project into an installed package. */
import type { Site } from '../../domain/sites.ts';
import type { Outcome } from '../../domain/state.ts';
import type { Closure, Value } from '../../domain/values.ts';
import { packageNameOf } from '../../project/installed/installed-paths.ts';
import { isModelCode, type ProjectModules } from '../../project/project.ts';
import { typeErrorsOf } from '../limits/abandoned-paths.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { callUnknown } from '../calls/unknown-calls.ts';

/** The last site in the project's own code on the way to a site. */
export const projectCallOf = (project: ProjectModules, site: Site | undefined): Site | undefined =>
  site?.chain.findLast(({ at }) => !isModelCode(at) && !project.isInstalled(at.file));

export const entersPackage = ({ project }: Interpreter, { fn }: Closure, { site }: Invocation): boolean =>
  project.isInstalled(fn.at.file) && !project.isInstalled(site.at.file);

/**
 * Executes a package's function. If it cannot succeed because of a TypeError, as in
 * `this.serializer.encode(record)` with no serializer, the package has a bug or the analysis has missed its
 * set-up. The project's code must still be checked, so the function runs again with the missing object as
 * unknown code. If that gives no outcome either, the whole function is unknown code.
 */
export function callPackage(
  interpreter: Interpreter,
  { fn }: Closure,
  call: Invocation,
  execute: (call: Invocation) => Outcome[],
): Outcome[] {
  const state = call.state.fork();
  const typeErrors = typeErrorsOf(interpreter);
  const { count, areIgnored } = typeErrors;
  const isSuccess = (outcome: Outcome): boolean =>
    !outcome.isThrow && outcome.state.errors.length <= state.errors.length;
  const outcomes = execute(call);
  if (typeErrors.count === count || outcomes.some(isSuccess)) return outcomes;

  typeErrors.areIgnored = true;
  const retried = execute({ ...call, state: state.fork() });
  typeErrors.areIgnored = areIgnored;
  const unknown = interpreter.values.library(`${packageNameOf(fn.at.file)}:${fn.name ?? ''}`);
  return retried.length > 0 ? retried : callUnknown(interpreter, unknown, { ...call, state }, true);
}

/**
 * The name of the package that makes a call on a producer, unless the project has passed that producer to it.
 */
export function packageHolding(
  { project }: Interpreter,
  producer: Value,
  { frame, site }: Invocation,
): string | undefined {
  if (!project.isInstalled(site.at.file)) return undefined;
  const call = projectCallOf(project, site);
  for (let at = frame; at; at = at.parent) {
    if (at.site === call && at.args.includes(producer)) return undefined;
  }
  return packageNameOf(site.at.file);
}
