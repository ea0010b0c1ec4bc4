/* Finds what a module may do with the values that other files pass to it. */
import { oncePer } from '../../../support/memoize.ts';
import type { IrModule, Operand } from '../../ir/instructions.ts';
import { Flow, keyName, methodNameOf, STORING_METHODS } from '../flow.ts';
import { ownerOf } from '../names/member-owners.ts';

interface InjectedNames {
  readonly used: ReadonlySet<string | undefined>;
  /** Those that are members, and not only the names of parameters. */
  readonly members: ReadonlySet<string | undefined>;
  /** Those that it calls. */
  readonly called: ReadonlySet<string | undefined>;
}

/**
 * The names of a module's parameters, and of the members that it uses on values which derive from a parameter
 * or from `this`. So it has `publish` for `deps.bus.publish()`, but not for an imported `redis.publish()`.
 */
export const injectedNamesIn = oncePer((module: IrModule): InjectedNames => {
  const called = new Set<string>();
  const members = new Set<string>();
  const flow = new Flow(module);
  const noteMember = (receiver: Operand, name: string | undefined, names = members): void => {
    if (name && flow.of(receiver) && !ownerOf(flow.makerOf(receiver), name, module)) names.add(name);
  };

  // The only fact is 1: the value derives from a parameter or from `this`.
  for (const { parameters } of module.functions) flow.add(parameters, 1);
  flow.solve((code, fn) => {
    switch (code.op) {
      case 'read':
        return Number(code.variable.name === 'this');
      case 'load':
        noteMember(code.object, keyName(code.key));
        return flow.of(code.object);
      case 'store':
        flow.add(flow.originOf(code.object), flow.of(code.from));
        return 0;
      case 'return':
        flow.add(fn, flow.of(code.value));
        return 0;
      case 'call':
        for (const names of [members, called]) noteMember(code.receiver, methodNameOf(code), names);
        if (!code.isMethod && flow.of(code.callee)) called.add(code.path.at(-1) ?? '');
        if (STORING_METHODS.has(methodNameOf(code))) {
          flow.add(flow.originOf(code.receiver), flow.ofArguments(code));
        }
        return flow.ofOperands(code);
      default:
        return flow.ofOperands(code);
    }
  });
  const parameters = module.functions.flatMap(({ parameterNames }) => parameterNames);
  return { used: new Set([...parameters, ...members]), members, called };
});
