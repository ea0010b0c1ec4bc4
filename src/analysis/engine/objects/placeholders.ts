/* Recognises a method that stands for an abstract one, as `read() { throw new Error('Override'); }` does. */
import { encloses } from '../../domain/sites.ts';
import type { Value } from '../../domain/values.ts';
import type { Block, IrFunction } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { nodesOf, References, type Node } from '../../project/references.ts';
import type { Project } from '../../selection/project.ts';
import { declaredFunctions, type ProjectFunction } from '../calls/mentioned-code.ts';

/** Whether a function does nothing but throw a new error. `onError(error) { throw error; }` really runs. */
const onlyThrows = (fn: IrFunction): boolean =>
  fn.blocks.find(({ terminator }) => terminator.op !== 'jump')?.terminator.op === 'throw' &&
  // A call whose result is unused, such as `log();`, is there for its effect.
  instructionsOf([fn], 'call').every(({ isDiscarded }) => !isDiscarded) &&
  instructionsOf([fn], 'read').every(({ variable }) => !fn.parameterNames.includes(variable.name));

/**
 * Whether the code names an object's class, as in `new Encoder()`. The analysis also makes instances of its
 * own, of an exported or injected class, and those stand for instances of its subclasses too.
 */
function hasExactClass(object: Value, project: Project): boolean {
  if (object.kind !== 'object') return false;
  const { at } = object.site;
  const calls = instructionsOf(project.moduleOf(at.file)?.functions ?? [], 'call');
  // In a static method, `new this()` may create a subclass.
  return calls.some((call) => call.at === at && call.form === 'new' && call.path[0] !== 'this');
}

/** The prototype of the innermost class around a function. */
function classOf({ fn, module }: ProjectFunction): Node | undefined {
  return module.functions
    .flatMap((outer) => nodesOf(outer, module))
    .findLast(({ code }) => code.op === 'object' && code.types && encloses(code.at, fn.at));
}

/** Whether the class of `override` may inherit `method`. A base class from another file is not looked up. */
function mayInherit(override: ProjectFunction, method: IrFunction, project: Project): boolean {
  const references = new References(project, false); // `false`: within one file
  const visited = new Set<Node>();
  for (let subclass = classOf(override); subclass?.code.op === 'object' && !visited.has(subclass);) {
    visited.add(subclass);
    // The class's prototype is made from `Base.prototype`.
    const inherited = subclass.sources.get(subclass.code.prototype);
    if (inherited?.code.op !== 'load') return false; // it has no `extends`
    const base = references.definitionOf(inherited.sources.get(inherited.code.object));
    // A package's class or a built-in one has no method of the project. Any other unresolved base may.
    if (base?.code.op === 'import' || base?.code.op === 'global') return false;
    if (base?.code.op !== 'closure') return true;
    subclass = classOf({ fn: base.code.fn, module: base.module });
    if (subclass?.code.op !== 'object' || encloses(subclass.code.at, method.at)) return true;
  }
  return false;
}

/** The overrides that may run in the place of an object's method, if that method only throws. */
export function overridesOfPlaceholder(
  method: IrFunction,
  object: Value,
  project: Project,
): ProjectFunction[] {
  const { name, at } = method;
  if (name === undefined || !onlyThrows(method) || hasExactClass(object, project)) return [];
  return project
    .modulesNear(at.file, name)
    .flatMap((module) => module.functions.map((fn) => ({ module, fn })))
    .filter((other) => other.fn.name === name && !onlyThrows(other.fn))
    .filter((other) => mayInherit(other, method, project));
}

/** Whether an exception in a block leaves its function, after any `finally` blocks. */
function isUncaught({ handler }: Block): boolean {
  if (!handler) return true;
  const isFinally = handler.instructions.some((code) => code.op === 'catch' && code.isFinally);
  return isFinally && isUncaught(handler);
}

/** Whether a function has a `throw` statement that it does not catch. */
function hasUncaughtThrow({ blocks }: IrFunction): boolean {
  // A `finally` block ends in a `throw` too, which only passes an exception on.
  const resumed = blocks.flatMap(({ terminator }) => (terminator.op === 'resume' ? terminator.targets : []));
  return blocks.some(
    (block) => block.terminator.op === 'throw' && isUncaught(block) && !resumed.includes(block),
  );
}

/** Whether an override throws, by itself or in a helper such as `validate(event)` or `this.check(event)`. */
export function overrideThrows(override: ProjectFunction, { options }: Project): boolean {
  const reached = new Map([[override.fn, override.module]]);
  for (const [fn, module] of reached) {
    if (hasUncaughtThrow(fn)) return true;
    const names = fn.blocks
      .filter(isUncaught)
      .flatMap(({ instructions }) => instructions.filter((code) => code.op === 'call'))
      .filter(({ path }) => path.length === 1 || (path.length === 2 && path[0] === 'this'))
      .map(calleeNameOf);
    // A helper that only throws may be a placeholder itself.
    const helpers = declaredFunctions(new Set(names), module, options).filter(
      (helper) => !onlyThrows(helper.fn),
    );
    for (const helper of helpers) reached.set(helper.fn, helper.module);
  }
  return false;
}
