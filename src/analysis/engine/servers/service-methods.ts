/* The handlers of a gRPC service: `server.addService(definition, { placeOrder })`. */
import { encloses } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { functionsIn } from '../calls/reached-code.ts';
import type { Interpreter } from '../interpreter.ts';

/** Whether a function mentions a method of the implementation. `db.create()` is another object's. */
function usesMethod(interpreter: Interpreter, { names, at }: IrFunction, name: string): boolean {
  if (!names.has(name)) return false;
  const module = interpreter.project.moduleOf(at.file);
  const body = module?.functions.filter((fn) => encloses(at, fn.at)) ?? [];
  const paths = instructionsOf(body, 'call').flatMap(({ path }) => (path.at(-1) === name ? [path] : []));
  const isOnOtherObject = ([root = '', ...rest]: readonly string[]): boolean =>
    rest.length > 1 || (rest.length === 1 && module?.imports.has(root) === true);
  return paths.length === 0 || !paths.every(isOnOtherObject);
}

/**
 * The methods of an implementation that the server calls. Only the `.proto` file lists them, so a method that
 * takes no call, is private or is used by another one is taken for a helper.
 */
export function serviceMethodsOf(interpreter: Interpreter, state: State, given: Value): Value[] {
  const implementation = interpreter.force(state, given);
  const object = state.get(implementation);
  const prototype = object?.prototype && state.get(object.prototype);
  const members = [...(object?.fields ?? []), ...(prototype?.fields ?? [])]
    .filter(([name]) => name !== 'constructor')
    .map(([name, member]) => ({ name, member: interpreter.force(state, member) }));
  const functions = members.flatMap(({ member }) => functionsIn(member));

  return members.flatMap(({ name, member }) => {
    const [fn] = functionsIn(member);
    if (!fn || fn.isPrivate || fn.parameters.length === 0) return [];
    if (functions.some((other) => other !== fn && usesMethod(interpreter, other, name))) return [];
    return prototype ? interpreter.values.bound(member, implementation) : member;
  });
}
