/* Where a finding is reported: at the code that has to change. */
import { has, Status, type ErrorRecord, type ErrorOrigin, type OperationCall } from '../../domain/errors.ts';
import { encloses, isWithin, type Site } from '../../domain/sites.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Location } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import type { Value } from '../../domain/values.ts';

/** The nearest site in the project's own code. */
export const userSite = (site: Site): Site =>
  isModelCode(site.at) && site.caller ? userSite(site.caller) : site;

/**
 * The first call in the call chain of `site` that is not in the chain of `origin`; `site` itself if there is
 * none.
 */
export function divergence(origin: Site, site: Site): Site {
  const before = origin.chain;
  return site.chain.find((step, depth) => step !== before[depth]) ?? site;
}

/** Whether `a` comes before `b` in the source of the function where their call chains diverge. */
export const isBefore = (a: Site, b: Site): boolean => divergence(b, a).at.start < divergence(a, b).at.start;

/** The call that leads from a handler to `site`, or `site` itself if it is in the handler or not under it. */
export function callFrom(handler: Site | undefined, site: Site): Site {
  if (!handler || !isWithin(site, handler)) return site;
  const { chain } = site;
  // A handler that is a callback is in the call chain itself. For a `catch` block, use the call of the
  // function that contains it.
  const activation = chain.includes(handler) ? handler : handler.caller;
  return chain.find((step) => step.caller === activation) ?? site;
}

/** The handler's own code that leads to an effect. For `.catch()`, that is the code in its callback. */
export function writtenIn(handler: Site | undefined, effect: Site): Site {
  const call = callFrom(handler, effect);
  const below = effect.chain.slice(effect.chain.indexOf(call));
  return below.find(({ at }) => !isModelCode(at)) ?? userSite(call);
}

/**
 * The range of the innermost function around a place, or of the method under a decorator; undefined at the
 * top level.
 */
export function functionAround(interpreter: Interpreter, at: Location): Location | undefined {
  for (const decorator of interpreter.decorated.values()) if (decorator.at === at) return decorator.method.at;
  return interpreter.project
    .moduleOf(at.file)
    ?.functions.findLast((fn) => fn.depth > 0 && fn.at !== at && encloses(fn.at, at))?.at;
}

/**
 * Whether a site's file imports its caller's file, as a subclass or a plug-in does. Such code is application
 * logic, not a general helper.
 */
function isImporterOfCaller({ project }: Interpreter, { at }: Site, caller: Site): boolean {
  return [...(project.moduleOf(at.file)?.imports.values() ?? [])].some(({ specifier }) => {
    const target = project.resolve(specifier, at.file);
    return target.kind === 'file' && target.file === caller.at.file;
  });
}

/**
 * Moves a report out of a general helper. If `step`, on the path to `site`, is in a function that runs its
 * caller's callback, this returns the call of that function: for the loop in `retry`, the call
 * `retry(() => tx.send(record))`. Otherwise it returns `step`.
 */
export function outsideHelper(interpreter: Interpreter, step: Site, site: Site): Site {
  const outerCalls = step.chain.slice(0, -1);
  const innerCalls = site.chain
    .slice(outerCalls.length)
    .filter(({ at }) => !isModelCode(at) && outerCalls.every((earlier) => earlier.at !== at));
  // Find the call whose enclosing function defines the callback: that function contains a later call of the
  // path, but not `step`.
  const caller = outerCalls.findLast(({ at }) => {
    const around = functionAround(interpreter, at);
    return around && !encloses(around, step.at) && innerCalls.some((inner) => encloses(around, inner.at));
  });
  if (!caller) return step;

  // Keep `step` if the caller is the more general code of the two: its file comes later in the call chain
  // than the file of `step`, or the file of `step` imports it.
  const depthOf = ({ at: { file } }: Site): number => step.chain.findIndex(({ at }) => at.file === file);
  if (depthOf(caller) > depthOf(step) || isImporterOfCaller(interpreter, step, caller)) return step;
  return caller;
}

/**
 * The code that makes an operation run again after an error origin: a loop, a call that leads back to the
 * operation, or a second `send()` or the like that is written out.
 */
export function repetitionOf(
  interpreter: Interpreter,
  error: ErrorRecord,
  origin: ErrorOrigin,
  site: Site,
): Site {
  const { loop } = error;
  // In `records.map(send)`, the loop is inside our model of `map`. If the resend comes after that call, it is
  // not an iteration of that loop.
  const isAfterLibraryLoop = loop && isModelCode(loop.at) && !isWithin(site, loop);
  if (loop && !isAfterLibraryLoop) return outsideHelper(interpreter, loop, site);

  const isInHandler = origin.handler && isWithin(site, origin.handler);
  const step = isInHandler ? callFrom(origin.handler, site) : divergence(origin.site, site);
  return outsideHelper(interpreter, step, site);
}

/** Records the operations of each transaction, to find the function that runs the transaction as a whole. */
export class Transactions {
  readonly #operations = new Map<Site | undefined, Set<Site>>();

  note({ begin, site }: OperationCall): void {
    this.#operations.getOrInsert(begin, new Set()).add(site);
  }

  /**
   * The call that leads to `site` in the innermost function that also leads to another operation of the
   * transaction.
   */
  callTo(site: Site, begin: Site): Site {
    const calls = [...(this.#operations.get(begin) ?? [])]
      .filter((other) => other !== site)
      .map((other) => divergence(other, site));
    return site.chain.findLast((step) => calls.includes(step)) ?? site;
  }
}

/** A key that is equal for all producers created at the same place in the code. */
export const producerKeyOf = (producer: Value): string =>
  producer.kind === 'term' && producer.site
    ? `${producer.site.at.file}:${producer.site.at.start}`
    : String(producer.id);

/** The handler that has caught an error without rethrowing it, unless that is a library's. */
export const swallowingHandlerOf = (error: ErrorRecord, { handler }: ErrorOrigin): Site | undefined =>
  has(error, Status.Caught) && handler && !isModelCode(handler.at) ? handler : undefined;
