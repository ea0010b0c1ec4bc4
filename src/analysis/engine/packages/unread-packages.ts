/*
 * Notices that an installed wrapper was not understood, from what executing it gives. No helper is known by
 * its name here. The file is then analysed again with the whole package as unknown code (see run-checks.ts),
 * and `check` names the package.
 *
 * For example, an import must have a value, and `__decorate(…, Bus.prototype, 'send')` must replace `send`.
 */
import { mentionsProducer } from '../../name-guesses/kafka.ts';
import { contentsOf } from '../../domain/heap.ts';
import { reachable } from '../../domain/reachability.ts';
import type { Outcome, State } from '../../domain/state.ts';
import {
  fieldNameOf,
  ownersOf,
  shapeOf,
  constantTextOf,
  type Closure,
  type Value,
} from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { hasConstantKeys } from '../objects/keys.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { isClassified } from '../calls/results.ts';
import { isPackageSetUp } from '../tables/tables.ts';
import { runState } from '../run-state.ts';

interface Export {
  readonly file: string;
  readonly name: string;
}

/** The exports of installed files whose values are unknown. */
const unknownExports = runState(() => new Map<Value, Export>());

/** The methods that a helper may have replaced, in a way that the engine did not see. */
const doubtedMethods = runState(() => new Set<IrFunction>());

/**
 * Records an export of an installed file that is unknown. That matters only if it is used like a transaction
 * or an enum.
 */
export function noteUnknownExport(interpreter: Interpreter, value: Value, exported: Export): void {
  const isUnknown = value.kind === 'term' && !(value.shape && 'client' in value.shape);
  if (isUnknown && interpreter.project.isInstalled(exported.file)) {
    unknownExports(interpreter).set(value, exported);
  }
}

/** The export that a value is, or is a member or a result of. */
function exportBehind(interpreter: Interpreter, value: Value): Export | undefined {
  const exports = unknownExports(interpreter);
  const owner = exports.size === 0 ? undefined : ownersOf(value).find((part) => exports.has(part));
  return owner && exports.get(owner);
}

/** The installed file that has defined an object or its class. */
function definingFile(interpreter: Interpreter, state: State, object: Value | undefined): string | undefined {
  const maker = (object && state.get(object)?.prototype) ?? object;
  if (maker?.kind !== 'closure' && maker?.kind !== 'object') return undefined;
  const { file } = maker.kind === 'closure' ? maker.fn.at : maker.site.at;
  return interpreter.project.isInstalled(file) ? file : undefined;
}

/** Helpers store any function under these keys, so they say nothing about a method of that name. */
const DESCRIPTOR_KEYS: ReadonlySet<string> = new Set(['get', 'set', 'value']);

const isTransactingName = ({ project }: Interpreter, file: string, name: string): boolean =>
  project.transactionalNamesOf(file).includes(name) ||
  project.moduleOf(file)?.functions.some((fn) => fn.name === name && project.mayTransact(fn)) === true;

/**
 * Checks a call of unknown code: it should not be a function that the package defines for transactions, as
 * `run` in `bus.run(work)`.
 */
export function checkUnknownCall(
  interpreter: Interpreter,
  callee: Value,
  { state, site, args, code }: Invocation,
): void {
  if (callee.kind !== 'term' || interpreter.project.installedFiles.size === 0) {
    return;
  }
  const exported = exportBehind(interpreter, callee);
  const name = unknownExports(interpreter).get(callee)?.name ?? fieldNameOf(callee) ?? '';
  const file = exported?.file ?? definingFile(interpreter, state, callee.args[0]);
  // Nor should it be a package's function that the project passes an error to, as in `errors.isFatal(error)`.
  const isClassifier = (defining: string): boolean =>
    !interpreter.project.isInstalled(site.at.file) &&
    args.some(({ taint }) => taint !== 0) &&
    interpreter.project.moduleOf(defining)?.functions.some((fn) => fn.name === name && fn.depth === 1) ===
      true;
  if (
    file !== undefined &&
    !DESCRIPTOR_KEYS.has(name) &&
    (isTransactingName(interpreter, file, name) || isClassifier(file))
  ) {
    interpreter.project.noteUnread(file, name);
  }

  // In `this.producer.transaction()`, the package has created the producer, but the engine has lost it.
  const isBegin = name === 'transaction' || name === 'beginTransaction';
  const ownsProducer = (): boolean =>
    interpreter.project.moduleOf(site.at.file)?.main.names.has('transactionalId') === true;
  if (isBegin && interpreter.project.isInstalled(site.at.file) && ownsProducer()) {
    if (mentionsProducer(code?.path.join() ?? '')) {
      interpreter.project.noteUnread(site.at.file, name);
    }
  }
}

/**
 * Checks a comparison in a handler: in `kindOf(error) === Kind.Fenced`, the member of the enum should be
 * known.
 */
export function checkComparison(interpreter: Interpreter, state: State, operands: readonly Value[]): void {
  if (
    interpreter.project.installedFiles.size === 0 ||
    !isClassified(state) ||
    !operands.some(({ kind }) => kind === 'constant')
  ) {
    return;
  }
  for (const operand of operands) {
    // Only a capitalised field that is not read from an error is taken for the member of an enum.
    const name = operand.taint === 0 ? fieldNameOf(operand) : undefined;
    const owner = operand.kind === 'term' ? operand.args[0] : undefined;
    const file = exportBehind(interpreter, operand)?.file ?? definingFile(interpreter, state, owner);
    if (file !== undefined && name !== undefined && /^[A-Z]/.test(name)) {
      interpreter.project.noteUnread(file, name);
    }
  }
}

/** Checks a function that is about to be executed. */
export function checkEntered(interpreter: Interpreter, { fn }: Closure): void {
  if (doubtedMethods(interpreter).has(fn)) {
    interpreter.project.noteUnread(fn.at.file, fn.name ?? '');
  }
}

/** The methods that a call gets together with their class, as in `helper([Retry], Bus.prototype, 'run')`. */
function namedMethods(
  interpreter: Interpreter,
  { state, args }: Invocation,
): { owner: Value; name: string; method: Closure }[] {
  const owners = args.flatMap((arg) => {
    const fields = state.get(arg)?.fields;
    const isClass = arg.kind === 'closure' && arg.fn.kind === 'constructor';
    return isClass || fields?.has('constructor') ? [arg, fields?.get('prototype') ?? arg] : [];
  });
  if (owners.length === 0) {
    return [];
  }
  const literals = [...reachable(interpreter.values, state, args, 'local')].flatMap((part) =>
    contentsOf(state.get(part)),
  );
  const names = [...args, ...literals].flatMap((part) => constantTextOf(part) ?? []);
  return owners.flatMap((owner) =>
    names.flatMap((name) => {
      const method = state.get(owner)?.fields.get(name);
      return method?.kind === 'closure' && method.fn.kind === 'function' ? { owner, name, method } : [];
    }),
  );
}

/** Whether the members of a value are unknown, as they are after a loop has copied those of a module. */
function hasUnknownMembers(state: State, value: Value): boolean {
  const object = state.get(value);
  return value.kind === 'term'
    ? !value.shape || value.shape.is === 'library'
    : !!object && !hasConstantKeys(object);
}

/**
 * Executes a call that an installed file makes, and checks the result if the callee may be a compiler's
 * helper.
 */
export function checkedCall(interpreter: Interpreter, call: Invocation, execute: () => Outcome[]): Outcome[] {
  const { args, code, frame, site } = call;
  if (!code || !interpreter.project.isInstalled(site.at.file)) {
    return execute();
  }
  // A generator that is passed to a helper is a compiled `async` function. Generators are never executed.
  const isCompiledAsync = (arg: Value): boolean =>
    arg.kind === 'closure' && arg.fn.isGenerator && interpreter.project.isRelevant(arg.fn);
  if (args.some(isCompiledAsync)) interpreter.project.noteUnread(site.at.file, code.path.join('.'));
  if (!isPackageSetUp(interpreter, call)) {
    return execute();
  }

  // A helper that gets a class and the name of a method should replace that method.
  const methods = namedMethods(interpreter, call);
  const outcomes = execute();
  const results = outcomes.filter(({ isThrow }) => !isThrow);
  for (const { owner, name, method } of methods) {
    const isReplaced = results.every(({ state }) => {
      const after = state.get(owner)?.fields.get(name);
      return after?.kind === 'closure' && after !== method;
    });
    if (isReplaced) {
      doubtedMethods(interpreter).delete(method.fn);
    } else {
      doubtedMethods(interpreter).add(method.fn);
    }
  }

  // The result may reach the project in a namespace, as `events.Bus`.
  if (args.some(({ kind }) => kind === 'closure')) {
    for (const { value } of results) noteUnknownExport(interpreter, value, { file: site.at.file, name: '' });
  }

  // In `const kafka = __toESM(require('kafkajs'))`, the result should still have the client's members.
  // A `resource` without a site is such an imported module, and not something that a call has created.
  const getsClient = args.some(
    (arg) => arg.kind === 'term' && arg.op === 'resource' && !arg.site && shapeOf(arg)?.is === 'client',
  );
  const isKept = frame?.closure.fn.kind === 'module' && !code.isDiscarded;
  if (getsClient && isKept && results.some(({ state, value }) => hasUnknownMembers(state, value))) {
    interpreter.project.noteUnread(site.at.file, code.path.join('.'));
  }
  return outcomes;
}
