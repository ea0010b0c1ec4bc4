/* Calls from the project into an installed package. */
import type { Site } from '../domain/sites.js';
import type { Outcome } from '../domain/state.js';
import type { Closure, Value } from '../domain/values.js';
import { packageNameOf } from '../project/installed-paths.js';
import { isModelCode, type ProjectModules } from '../project/project.js';
import { typeErrorsOf } from './limits.js';
import type { Invocation, Machine } from './machine.js';
import { callUnknown } from './unknown-calls.js';

/** The last site in the project's own code on the way to a site. */
export const projectCallOf = (project: ProjectModules, site: Site | undefined): Site | undefined =>
  site?.chain.findLast(({ at }) => !isModelCode(at) && !project.isInstalled(at.file));

export const entersPackage = ({ project }: Machine, { fn }: Closure, { site }: Invocation): boolean =>
  project.isInstalled(fn.at.file) && !project.isInstalled(site.at.file);

/**
 * Executes a package's function. If its paths end in a TypeError and none returns, the analysis has probably missed some of the package's
 * set-up. The function then counts as unknown code, so that the project's code after the call is still checked.
 */
export function callPackage(
  m: Machine,
  callee: Closure,
  call: Invocation,
  execute: () => Outcome[],
): Outcome[] {
  const state = call.state.fork();
  const before = typeErrorsOf(m).count;
  const outcomes = execute();
  const hasSucceeded = outcomes.some((one) => !one.isThrow && one.state.errors.length <= state.errors.length);
  if (hasSucceeded || typeErrorsOf(m).count === before) return outcomes;
  return callUnknown(
    m,
    m.values.library(`${packageNameOf(callee.fn.at.file)}:${callee.fn.name ?? ''}`),
    { ...call, state },
    true,
  );
}

/** The name of the package that makes a call on a producer, unless the project has passed that producer to it. */
export function packageHolding(
  { project }: Machine,
  producer: Value,
  { frame, site }: Invocation,
): string | undefined {
  if (!project.isInstalled(site.at.file)) return undefined;
  const call = projectCallOf(project, site);
  for (let at = frame; at; at = at.parent)
    if (at.site === call && at.args.includes(producer)) return undefined;
  return packageNameOf(site.at.file);
}
