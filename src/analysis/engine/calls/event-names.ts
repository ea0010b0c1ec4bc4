/*
 * Reads the name of an event from the code that emits it or listens to it: `'order.failed'`, or a constant
 * such as `ORDER_FAILED` and `OrderEvents.Failed`. A listener's module is never run, so a constant is looked
 * up in the code that declares it.
 */
import { encloses } from '../../domain/sites.ts';
import type { IrModule, Item, Location, Operand } from '../../ir/instructions.ts';
import { readSource } from '../../project/file-system.ts';
import { constantKeyOf, nodesOf, type Node } from '../../project/references.ts';
import type { AnalysisScope } from '../../selection/scope.ts';
import { modulesBehind } from './mentioned-code.ts';

export interface EventName {
  /** Undefined if the code does not show it. */
  readonly text?: string | undefined;
  /** The last name of the constant that stands for it: `Failed` for `OrderEvents.Failed`. */
  readonly constant?: string | undefined;
}

/** A value that gets a name, as a variable or as a property. */
interface Definition {
  readonly name: string | undefined;
  readonly text: string | undefined;
  /** The code that computes the value. */
  readonly at: Location;
}

function definitionsBy({ code, sources }: Node): Definition[] {
  const define = (name: string | undefined, value: Operand, at: Location): Definition => {
    const source = sources.get(value)?.code;
    return { name, text: constantKeyOf(value), at: source && 'at' in source ? source.at : at };
  };
  switch (code.op) {
    case 'write':
      return [define(code.variable.name, code.from, code.at)];
    case 'store':
      return [define(constantKeyOf(code.key), code.from, code.at)];
    case 'object':
      return code.properties.map(({ key, value, at }) => define(constantKeyOf(key), value, at));
    default:
      return [];
  }
}

/** The texts that the top level of a module gives to a path such as `['OrderEvents', 'Failed']`. */
function textsAt(path: readonly string[], module: IrModule): string[] {
  const all = nodesOf(module.main, module).flatMap(definitionsBy);
  const named = (name: string | undefined): Definition[] =>
    all.filter((definition) => definition.name === name);
  // Two enums may both have a member `Failed`, so it must lie inside each owner whose definition is found.
  const owners = path.slice(0, -1).map(named);
  const isInOwners = ({ at }: Definition): boolean =>
    owners.every((found) => found.length === 0 || found.some((owner) => encloses(owner.at, at)));
  return named(path.at(-1))
    .filter(isInOwners)
    .flatMap(({ text }) => text ?? []);
}

/** The event that a path names. Nothing is known of it unless it starts at the top level or at an import. */
export function eventAtPath(path: readonly string[], module: IrModule, scope: AnalysisScope): EventName {
  const [first = '', ...keys] = path;
  const binding = module.imports.get(first);
  if (!binding && !module.variables.has(first)) return {};
  const declared = [binding?.name ?? first, ...keys];
  const owners = binding ? modulesBehind(first, module, scope) : [module];
  const [text, ...others] = new Set(owners.flatMap((owner) => textsAt(declared, owner)));
  return { text: others.length === 0 ? text : undefined, constant: declared.at(-1) };
}

/** The event that the argument of an `emit()` or an `on()` names. */
export function eventInArgument({ value, at }: Item, module: IrModule, scope: AnalysisScope): EventName {
  const text = constantKeyOf(value);
  if (text !== undefined) return { text };
  const written = readSource(module.file)?.slice(at.start, at.end) ?? '';
  const isPath = /^[\w$.]+$/.test(written);
  return isPath ? eventAtPath(written.split('.'), module, scope) : {};
}

/**
 * Whether the pattern of an `@OnEvent()` matches a name. `*` stands for one part of the name and `**` for any
 * number of parts, so `order.*` matches `order.failed`, and neither `mail.failed` nor `order.item.failed`.
 */
export function matchesPattern(pattern: string, name: string): boolean {
  // Escapes the punctuation, and then translates the wildcards. `**` includes the dot beside it.
  const source = pattern
    .replace(/[^\w*]/g, '\\$&')
    .replace(/\\\.\*\*|\*\*\\\.|\*\*|\*/g, (wildcard) => (wildcard === '*' ? '[^.]*' : '.*'));
  return new RegExp(`^${source}$`).test(name);
}
