/*
 * Follows dependency injection. A function that receives a publisher is executed whatever its file imports,
 * and so is every function of that file that mentions one of the publisher's methods.
 */
import { MAX_SEARCHED_PARTS } from '../../coverage-limits.ts';
import { capturedCells } from '../../domain/reachability.ts';
import type { State } from '../../domain/state.ts';
import { shapeOf, constantTextOf, type Closure, type Value } from '../../domain/values.ts';
import { isModelCode } from '../../project/project.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';

const CLIENT_SHAPES: ReadonlySet<string | undefined> = new Set(['client', 'member', 'runner']);

/**
 * Whether a value may be called under its own name, as in `publish()`. An object or a client is used through
 * the names of its methods instead.
 */
const mayBeCalledDirectly = (value: Value): boolean =>
  value.kind !== 'object' && shapeOf(value)?.is !== 'client';

/**
 * The values that a value holds, each with its field name if it has one. A closure holds the variables that
 * it captures from enclosing functions, but not those of its module.
 */
function partsOf(
  interpreter: Interpreter,
  state: State,
  value: Value,
): (readonly [string | undefined, Value])[] {
  const unnamed = (parts: readonly Value[]): (readonly [undefined, Value])[] =>
    parts.map((part) => [undefined, part]);
  if (value.kind === 'bound') return unnamed([value.target, value.receiver, ...value.args]);
  if (value.kind === 'promise') return unnamed([value.value]);
  const object = state.get(value);
  // Leaves out the variables of a top level or an entry point: the site of their function has no caller.
  const cells =
    value.kind === 'closure' && value.fn.depth > 1
      ? capturedCells(interpreter.values, value).filter(
          (cell) => cell.kind === 'object' && cell.site.caller?.caller,
        )
      : [];
  return [
    ...(object?.fields ?? []),
    ...unnamed([...(object?.items ?? []), ...(object?.prototype ? [object.prototype] : []), ...cells]),
  ];
}

/**
 * If a value is a whole module, as in `import * as publisher`, the names of its exports that reach a
 * transaction.
 */
function exportsOf(interpreter: Interpreter, value: Value): readonly string[] {
  const file = value.kind === 'term' && value.op === 'module' ? constantTextOf(value.args[0]) : undefined;
  return file === undefined ? [] : interpreter.project.transactionalNamesOf(file);
}

/** For each part of a value, what holds it, and under which field name. */
type Holders = Map<Value, { readonly name: string | undefined; readonly holder: Value }[]>;

/** The clients and the transacting functions that a value holds. */
interface TransactingParts {
  readonly found: readonly Value[];
  readonly holders: Holders;
  /** The exports that reach a transaction, if a part is a whole module. */
  readonly exports: readonly string[];
}

/** Undefined if a value reaches neither a client nor a transaction. */
export function transactingPartsOf(
  interpreter: Interpreter,
  state: State,
  start: Value,
): TransactingParts | undefined {
  if (start.kind === 'constant') return undefined;
  // Most arguments are unknown data, which holds nothing.
  if (start.kind === 'term' && start.op !== 'module' && !CLIENT_SHAPES.has(start.shape?.is)) return undefined;

  // Searches from the value down to the transacting parts, and remembers what holds each part.
  const holders: Holders = new Map();
  const found: Value[] = [];
  const exports: string[] = [];
  reachableFrom<Value>([start], (value) => {
    const exported = exportsOf(interpreter, value);
    exports.push(...exported);
    const isTransacting =
      value.kind === 'closure'
        ? interpreter.project.isTransacting(value.fn)
        : exported.length > 0 || CLIENT_SHAPES.has(shapeOf(value)?.is);
    if (isTransacting) found.push(value);
    if (isTransacting || value.kind === 'term') return [];
    if (holders.size >= MAX_SEARCHED_PARTS) {
      interpreter.wiring?.noteUnsearchedParts();
      return [];
    }
    const parts = partsOf(interpreter, state, value).filter(([, part]) => part.kind !== 'constant');
    for (const [name, part] of parts) {
      holders.getOrInsert(part, []).push({ name, holder: value });
    }
    return parts.map(([, part]) => part);
  });
  return found.length > 0 ? { found, holders, exports } : undefined;
}

/** The fields on the way to some parts, such as `bus` and `publish` for `context.bus.publish`. */
export function fieldsLeadingTo(parts: readonly Value[], holders: Holders): { name: string; value: Value }[] {
  const onTheWay = reachableFrom(parts, (part) => holders.get(part)?.map(({ holder }) => holder) ?? []);
  return [...onTheWay].flatMap((value) =>
    (holders.get(value) ?? []).flatMap(({ name }) => (name === undefined ? [] : { name, value })),
  );
}

/**
 * The names of the methods through which a value reaches a client or a transaction; undefined if it reaches
 * neither.
 */
export function transactingMembersOf(
  interpreter: Interpreter,
  state: State,
  value: Value,
): string[] | undefined {
  const parts = transactingPartsOf(interpreter, state, value);
  if (!parts) return undefined;
  const methods = fieldsLeadingTo(parts.found, parts.holders).filter(
    (field) => field.name !== 'constructor' && mayBeCalledDirectly(field.value),
  );
  return [...new Set([...parts.exports, ...methods.map(({ name }) => name)])];
}

/**
 * Whether an argument is an anonymous function from the caller's own file, as in
 * `retry(() => publish(record))`. It is not an injected dependency: it is analysed as part of the caller.
 */
const isInlineCallback = (value: Value, { site, isNew }: Invocation): boolean =>
  value.kind === 'closure' && value.fn.at.file === site.at.file && value.fn.name === undefined && !isNew;

/** Whether a call passes something that reaches a transaction. */
export const passesDependency = (interpreter: Interpreter, call: Invocation): boolean =>
  call.args.some((arg) => !isInlineCallback(arg, call) && transactingMembersOf(interpreter, call.state, arg));

/**
 * If a call passes a producer or a publisher to another file, tells the project, so that the functions which
 * use it become relevant. Returns true if the wiring files are running, since the callee must then be
 * executed.
 */
export function notePassedDependencies(interpreter: Interpreter, callee: Closure, call: Invocation): boolean {
  const { fn } = callee;
  const isAcrossFiles = call.frame && fn.at.file !== call.site.at.file && !isModelCode(call.site.at);
  if (!isAcrossFiles && !call.isInjection) return false;
  const dependencies = call.args.map((arg, index) => {
    const members = isInlineCallback(arg, call)
      ? undefined
      : transactingMembersOf(interpreter, call.state, arg);
    const parameter = mayBeCalledDirectly(arg) ? fn.parameterNames[index] : undefined;
    if (members) {
      interpreter.project.receive(fn.at.file, [...members, ...(parameter === undefined ? [] : [parameter])]);
    }
    // An argument that is no dependency leaves a gap, so that the others keep their positions.
    return members && arg;
  });
  if (dependencies.every((value) => value === undefined)) return false;
  interpreter.wiring?.note(callee, call, dependencies);
  return interpreter.wiring !== undefined;
}
