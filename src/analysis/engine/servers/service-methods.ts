/* The handlers of a gRPC service: `server.addService(definition, { placeOrder })`. */
import type { State } from '../../domain/state.js';
import type { Value } from '../../domain/values.js';
import { functionsIn } from '../calls/reached-code.js';
import type { Interpreter } from '../interpreter.js';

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
    if (functions.some((other) => other !== fn && other.names.has(name))) return [];
    return prototype ? interpreter.values.bound(member, implementation) : member;
  });
}
