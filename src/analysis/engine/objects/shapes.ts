/*
 * Resolves declared types to shapes. Only the types of clients, of libraries and of the project's classes
 * matter to the analysis.
 */
import { State } from '../../domain/state.ts';
import { shapeOf, type LazyShape, type Shape } from '../../domain/values.ts';
import type { Import, IrModule } from '../../ir/instructions.ts';
import { neverReturnsWith, type TypeExpression } from '../../ir/type-expression.ts';
import { isInstalledDeclaration } from '../../project/installed/installed-wrappers.ts';
import { isEsModule, type Export } from '../../project/project.ts';
import type { Interpreter } from '../interpreter.ts';
import { runState } from '../run-state.ts';

/** The generic types that are treated as a list of their elements or values. */
const LISTS: ReadonlySet<string> = new Set([
  'Array',
  'ReadonlyArray',
  'Set',
  'ReadonlySet',
  'Iterable',
  'AsyncIterable',
  'Map',
  'ReadonlyMap',
  'WeakMap',
  'Record',
  'AsyncGenerator',
]);
/** The generic types that have the shape of their argument, as `Readonly<Producer>` has. */
const TRANSPARENT: ReadonlySet<string> = new Set(['Readonly', 'Required', 'Partial', 'NonNullable']);

/** A library member's long name keeps this many characters at each end: its package and its last calls. */
const KEPT_LENGTH = 40;

const shortened = (name: string): string =>
  name.length > 2 * KEPT_LENGTH ? `${name.slice(0, KEPT_LENGTH)}…${name.slice(-KEPT_LENGTH)}` : name;

const resolvedTypes = runState(() => new Map<TypeExpression, Shape | undefined>());

export function resolveType(
  interpreter: Interpreter,
  module: IrModule,
  type: TypeExpression,
): Shape | undefined {
  const known = resolvedTypes(interpreter);
  if (known.has(type)) return known.get(type);
  // Store undefined first, so that a recursive type does not resolve for ever.
  known.set(type, undefined);
  const shape = resolve(interpreter, module, type);
  known.set(type, shape);
  return shape;
}

export const lazyType =
  (interpreter: Interpreter, module: IrModule, type: TypeExpression | undefined): LazyShape =>
  () =>
    type && resolveType(interpreter, module, type);

/** The shape of a member of a value with that shape. */
export function memberShape(
  interpreter: Interpreter,
  shape: Shape | undefined,
  name: string,
): Shape | undefined {
  switch (shape?.is) {
    case 'object':
      return shape.fields.has(name) ? shape.fields.get(name)?.() : memberShape(interpreter, shape.rest, name);
    case 'list':
      return name === 'length' || name === 'size' ? undefined : shape.item();
    case 'library':
      return { is: 'library', name: libraryMemberName(shape.name, name) };
    case 'client': {
      const member = interpreter.host.member(
        new State(interpreter.shared),
        interpreter.values.term('unknown', [], { shape }),
        name,
      );
      return shapeOf(member);
    }
    default:
      return undefined;
  }
}

/** The name of a library's member. A package's default export has the package's own name. */
export function libraryMemberName(owner: string, name: string): string {
  // The name of a package itself ends in a colon, as in `pg:`.
  if (owner.endsWith(':')) return name === 'default' ? owner : owner + name;
  if (owner === 'globalThis' || owner === 'global') return name;
  return shortened(`${owner}.${name}`);
}

/** The shape of what a function with that shape returns. */
export function resultShape(interpreter: Interpreter, shape: Shape | undefined): Shape | undefined {
  if (shape?.is === 'function') return shape.returns();
  if (shape?.is === 'library') return { is: 'library', name: shortened(`${shape.name}()`) };
  return shape?.is === 'member' ? interpreter.host.itemShape(shape) : undefined;
}

export const awaitedShape = (shape: Shape | undefined): Shape | undefined =>
  shape?.is === 'promise' ? shape.item() : shape;

export function itemShape(interpreter: Interpreter, shape: Shape | undefined): Shape | undefined {
  if (shape?.is === 'list') return shape.item();
  return shape?.is === 'client' ? interpreter.host.itemShape(shape) : undefined;
}

/**
 * The shape of a union or an intersection. A client's type wins, and `Producer | Transaction` counts as the
 * transaction; other mixes of client types are unknown. Without a client's type, object types are merged, or
 * else the first part is used.
 */
function combine(parts: readonly Shape[]): Shape | undefined {
  const clients = parts.filter((part) => part.is === 'client');
  const client = clients.find(({ isInTransaction }) => isInTransaction) ?? clients[0];
  const isCovered = (other: (typeof clients)[number]): boolean =>
    other.client === client?.client &&
    (other.type === client.type || (client.isInTransaction === true && other.type === 'producer'));
  if (client) return clients.every(isCovered) ? client : undefined;
  const objects = parts.filter((part) => part.is === 'object');
  return objects.length > 1
    ? { is: 'object', fields: new Map(objects.flatMap(({ fields }) => [...fields])) }
    : parts[0];
}

/**
 * Whether a type may name a class that a CommonJS file of the project exports, as in
 * `module.exports = { Ledger }`. Without a name, the class is `module.exports` itself.
 */
function isCommonJsClass({ project }: Interpreter, file: string, name: string | undefined): boolean {
  const isNeeded = !project.isInstalled(file) && /\.c?js$/.test(file) && project.reachesClient(file, name);
  const module = isNeeded ? project.load(file) : undefined;
  return module !== undefined && !isEsModule(module) && !module.types.has(name ?? '');
}

function importedType(
  interpreter: Interpreter,
  module: IrModule,
  { specifier, name }: Import,
  rest: readonly string[],
): Shape | undefined {
  const path = name === undefined ? rest : [name, ...rest];
  const known = interpreter.host.importType(specifier, path, module.file);
  if (known) return known;
  const target = interpreter.project.resolve(specifier, module.file);
  // A package's type stands for an instance, such as `pg:Pool()`. A client's types were looked up above.
  if (target.kind === 'package') {
    return interpreter.host.importModule(specifier, module.file)
      ? undefined
      : { is: 'library', name: `${path.reduce(libraryMemberName, `${target.name}:`)}()` };
  }
  return target.kind === 'file' ? typeFromFile(interpreter, module, specifier, target.file, path) : undefined;
}

/** The type at `path` in a file that `module` imports as `specifier`. */
function typeFromFile(
  interpreter: Interpreter,
  module: IrModule,
  specifier: string,
  file: string,
  [first, ...others]: readonly string[],
): Shape | undefined {
  if (others.length === 0 && isCommonJsClass(interpreter, file, first)) {
    return { is: 'instance', file: module.file, name: first ?? 'default', specifier };
  }
  if (first === undefined) return undefined;

  // Unless the type is found among declarations, its file is read only for a client, or for an exit such
  // as `this.lifecycle.shutdown(error)`.
  const { project } = interpreter;
  const isWorthReading = (): boolean => project.reachesClient(file, first) || project.mayExit(file, first);
  const found =
    project.findDeclaredType(file, first) ?? (isWorthReading() ? project.findExport(file, first) : undefined);
  const shape = exportedType(interpreter, found, others);
  if (others.length > 0 || !project.isInstalled(file)) {
    return shape;
  }

  // For a package's class, the shape refers to the import and not to the declaration, because a compiler may
  // have renamed or wrapped the class.
  const isClass = found
    ? shape?.is === 'instance' && isInstalledDeclaration(shape.file)
    : project.definesClass(file, first);
  return isClass ? { is: 'instance', file: module.file, name: first, specifier } : shape;
}

function exportedType(
  interpreter: Interpreter,
  found: Export | undefined,
  others: readonly string[],
): Shape | undefined {
  if (!found) return undefined;
  return typeof found.binding === 'string'
    ? namedType(interpreter, found.module, [found.binding, ...others])
    : importedType(interpreter, found.module, found.binding, others);
}

function namedType(
  interpreter: Interpreter,
  module: IrModule,
  [name = '', ...rest]: readonly string[],
): Shape | undefined {
  const client = name === 'TransactionRunner' ? interpreter.project.runnerClientOf(module.file) : undefined;
  if (client) return { is: 'runner', client, type: 'runner' };
  const implementation = interpreter.project.implementationOf(module.file, name);
  if (implementation && interpreter.project.load(implementation.file)) {
    return { is: 'instance', ...implementation };
  }
  const declared = module.types.get(name);
  if (declared) return resolveType(interpreter, module, declared);
  const imported = module.imports.get(name);
  if (imported) return importedType(interpreter, module, imported, rest);
  return module.variables.has(name) ? { is: 'instance', file: module.file, name } : undefined;
}

/** The shape of `Pick<T, 'a' | 'b'>`, or of `Omit`. It is that of `T` unless the keys are written out. */
function withKeys(
  shape: Shape | undefined,
  keys: TypeExpression | undefined,
  isPick: boolean,
): Shape | undefined {
  const names = (keys?.is === 'union' ? keys.parts : [keys]).map((key) =>
    key?.is === 'other' ? key.literal : undefined,
  );
  if (shape?.is !== 'object' || names.includes(undefined)) return shape;
  return { ...shape, fields: new Map([...shape.fields].filter(([name]) => names.includes(name) === isPick)) };
}

function genericType(
  interpreter: Interpreter,
  module: IrModule,
  name: string,
  args: readonly TypeExpression[],
): Shape | undefined {
  const first = lazyType(interpreter, module, args[0]);
  if (LISTS.has(name)) {
    return {
      is: 'list',
      item: name === 'AsyncGenerator' ? first : lazyType(interpreter, module, args.at(-1)),
    };
  }
  if (TRANSPARENT.has(name)) return first();
  if (name === 'Pick' || name === 'Omit') return withKeys(first(), args[1], name === 'Pick');
  if (name === 'Promise' || name === 'PromiseLike') return { is: 'promise', item: first };
  if (name === 'Awaited') return awaitedShape(first());
  return name === 'ReturnType' || name === 'InstanceType' ? resultShape(interpreter, first()) : undefined;
}

function typeOfValue(
  interpreter: Interpreter,
  module: IrModule,
  [name = '', ...rest]: readonly string[],
): Shape | undefined {
  const imported = module.imports.get(name);
  const value = imported
    ? interpreter.host.importModule(imported.specifier, module.file)
    : interpreter.variable(new State(interpreter.shared), module, name);
  const path = imported?.name === undefined ? rest : [imported.name, ...rest];
  return path.reduce((shape, member) => memberShape(interpreter, shape, member), shapeOf(value));
}

function resolve(interpreter: Interpreter, module: IrModule, type: TypeExpression): Shape | undefined {
  switch (type.is) {
    case 'client':
      return type;
    case 'name':
      return (
        namedType(interpreter, module, type.path) ??
        genericType(interpreter, module, type.path.join('.'), type.args)
      );
    case 'import':
      return importedType(interpreter, module, { specifier: type.module, name: undefined }, type.path);
    case 'typeof':
      return typeOfValue(interpreter, module, type.path);
    case 'union': {
      const parts = type.parts
        .filter(({ is }) => is !== 'other')
        .map((part) => resolveType(interpreter, module, part));
      const shape = combine(parts.filter((part) => part !== undefined));
      const isPartial = parts.some((part) => part?.is !== 'object' || part.isPartial);
      return shape?.is === 'object' && isPartial ? { ...shape, isPartial } : shape;
    }
    case 'object':
      return {
        is: 'object',
        fields: new Map(
          [...type.fields].map(([name, field]) => [name, lazyType(interpreter, module, field)]),
        ),
      };
    case 'index':
      return memberShape(interpreter, resolveType(interpreter, module, type.object), type.key);
    case 'function':
      return {
        is: 'function',
        returns: lazyType(interpreter, module, type.returns),
        neverReturns: neverReturnsWith(type.returns),
      };
    default:
      return undefined;
  }
}
