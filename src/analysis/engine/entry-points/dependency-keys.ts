/*
 * Describes the dependencies that a call passes, so that two calls can be compared, even across runs. Two
 * calls of `new Job({ bus: new Bus() })` have the same keys, and `new Job({ bus, audit })` has one more.
 */
import type { Value } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';
import { fieldsLeadingTo, transactingPartsOf } from './dependencies.ts';

/** The key of an argument itself, beside those of its fields. */
const WHOLE_ARGUMENT = '';

/**
 * One key for each position and field through which the callee can reach a transaction. Which function is
 * there does not count, so all calls of a wrapper such as `catchAsync(handler)` are alike.
 */
export function dependencyKeysOf(
  interpreter: Interpreter,
  callee: IrFunction,
  { state, site }: Invocation,
  args: readonly (Value | undefined)[],
): string[] {
  const mentioned = interpreter.project.moduleOf(callee.at.file)?.main.names;
  const isMentioned = ({ name }: { readonly name: string | undefined }): boolean =>
    name === undefined || mentioned?.has(name) === true;
  // A function of the caller's own file, as in `new Consumer({ onMessage })`, is analysed with that file.
  const isCallersOwn = (part: Value): boolean => part.kind === 'closure' && part.fn.at.file === site.at.file;

  function keysOf(arg: Value): string[] {
    const parts = transactingPartsOf(interpreter, state, arg);
    if (!parts) return [];
    // A large context may hold publishers for which the callee has no use.
    const used = parts.found.filter(
      (part) => !isCallersOwn(part) && (parts.holders.get(part)?.some(isMentioned) ?? true),
    );
    const fields = fieldsLeadingTo(used, parts.holders).filter(isMentioned);
    return used.length > 0 ? [WHOLE_ARGUMENT, ...fields.map(({ name }) => name)] : [];
  }
  return args.flatMap((arg, index) => (arg ? keysOf(arg).map((key) => `${index} ${key}`) : []));
}
