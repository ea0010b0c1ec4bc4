/* Asks the type checker whether a value has a client's type. */
import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '../../support/syntax/estree.ts';
import type * as ts from 'typescript';
import {
  ALL_MEMBERS,
  moduleShapeOf,
  resolveTypeName,
  typeOf,
  type ClientModule,
} from '../../clients/index.ts';
import type { TypeExpression } from '../ir/type-expression.ts';
import { oncePer } from '../../support/memoize.ts';
import { ConfigurationError } from '../../configuration-error.ts';
import { SETTINGS_KEY } from '../../settings.ts';
import { memberName, staticName } from '../../support/syntax/static-name.ts';

/** What typescript-eslint's parser provides when type information is switched on. */
interface TypeServices {
  readonly program: ts.Program;
  getTypeAtLocation(node: TSESTree.Node): ts.Type;
}

type ClientType = Extract<TypeExpression, { is: 'client' }>;

/** The client's type of a member expression's object, or of an object pattern. */
export type CheckedTypeOf = (node: TSESTree.Node) => ClientType | undefined;

const METHOD_NAMES: ReadonlySet<string | undefined> = new Set(
  ALL_MEMBERS.flatMap(({ kind, name, member }) =>
    kind !== 'namespace' && member.is === 'method' ? name : [],
  ),
);

/** The library types that keep the methods of their first argument. */
const TRANSPARENT: ReadonlySet<string> = new Set(['Readonly', 'Required', 'Partial', 'Omit', 'Pick']);
const MAX_DEPTH = 5;

/**
 * The type checker's knowledge of a file; undefined if its program has no client's declarations.
 *
 * @throws Error when the parser gave no type information. The message says what to configure.
 */
export function checkedTypesOf(sourceCode: Readonly<TSESLint.SourceCode>): CheckedTypeOf | undefined {
  const given = sourceCode.parserServices as Partial<TypeServices> | undefined;
  if (!given?.program || !given.getTypeAtLocation) {
    throw new ConfigurationError(
      `settings['${SETTINGS_KEY}'].types is true (the preset recommended-type-checked sets it), but the parser gives no type ` +
        'information for this file. Lint it with ESLint (oxlint has none), parse it with typescript-eslint 6 or later and set ' +
        'languageOptions.parserOptions.projectService to true (https://typescript-eslint.io/getting-started/typed-linting), or leave ' +
        'the file to the preset recommended.',
    );
  }
  const services = given as TypeServices;
  if (!hasClient(services.program)) return undefined;
  return (node) => {
    const receiver = receiverOfMethod(node);
    return receiver && clientTypeOf(services.program, services.getTypeAtLocation(receiver), 0);
  };
}

/** The checker is slow, so it is asked only where a name of a client's method is read. */
function receiverOfMethod(node: TSESTree.Node): TSESTree.Node | undefined {
  if (node.type === T.MemberExpression) return METHOD_NAMES.has(memberName(node)) ? node.object : undefined;
  const readsMethod =
    node.type === T.ObjectPattern &&
    node.properties.some(
      (property) =>
        property.type === T.Property && METHOD_NAMES.has(staticName(property.key, property.computed)),
    );
  return readsMethod ? node : undefined;
}

function clientTypeOf(program: ts.Program, type: ts.Type, depth: number): ClientType | undefined {
  const named = namedType(type);
  if (named || depth >= MAX_DEPTH) return named;
  const found = partsOf(program, type).flatMap((part) => clientTypeOf(program, part, depth + 1) ?? []);
  const [first] = found;
  const isAmbiguous =
    type.isUnion() && found.some((other) => other.client !== first?.client || other.type !== first.type);
  return isAmbiguous ? undefined : first;
}

/** The types from which a type takes its methods. */
function partsOf(program: ts.Program, type: ts.Type): readonly ts.Type[] {
  if (type.isUnionOrIntersection()) return type.types;
  const checker = program.getTypeChecker();
  const constraint = checker.getBaseConstraintOfType(type);
  if (constraint && constraint !== type) return [constraint];
  if (TRANSPARENT.has(type.aliasSymbol?.name ?? '')) return type.aliasTypeArguments?.slice(0, 1) ?? [];
  const declared = 'target' in type ? (type.target as ts.Type) : type; // `Bus<T>` for `Bus<Order>`
  return declared.isClassOrInterface() ? checker.getBaseTypes(declared) : [];
}

function namedType(type: ts.Type): ClientType | undefined {
  // The type of a class itself has the symbol of its instances, but is no client's value.
  const symbol = type.getConstructSignatures().length > 0 ? undefined : type.getSymbol();
  for (const { name, declarations = [] } of [type.aliasSymbol ?? [], symbol ?? []].flat()) {
    for (const declaration of declarations) {
      const module = moduleOf(declaration.getSourceFile());
      const found = module && typeIn(module, name === '__type' ? aliasAround(declaration) : name);
      if (found) return found;
    }
  }
  return undefined;
}

/**
 * `Transaction & { id: string }` has no name, but the type literal inside it still belongs to the client's
 * alias.
 */
function aliasAround(literal: ts.Declaration): string {
  const { name }: Partial<ts.NamedDeclaration> = literal.parent.parent;
  return name && 'text' in name ? name.text : '';
}

/**
 * The kinds of types that a client may declare without exporting them, as Platformatic does with
 * `Transaction`.
 */
const UNEXPORTED: ReadonlySet<string> = new Set(['producer', 'transaction', 'consumer', 'kafka']);

function typeIn({ client: owner, shape }: ClientModule, name: string): ClientType | undefined {
  const exported = Object.hasOwn(shape.types, name) ? shape.types[name] : undefined;
  // A type that is not exported is looked up as the profile would name it: `transaction` for `Transaction`.
  const { client, name: type } = resolveTypeName(
    owner,
    exported ?? name.charAt(0).toLowerCase() + name.slice(1),
  );
  const { kind } = typeOf(client, type);
  const isClientType = exported === undefined ? UNEXPORTED.has(kind) : kind !== 'other';
  return isClientType ? { is: 'client', client, type } : undefined;
}

const PACKAGES = '/node_modules/';

/** The client's module that a declaration file belongs to. */
const moduleOf = oncePer(({ fileName }: ts.SourceFile): ClientModule | undefined => {
  const start = fileName.lastIndexOf(PACKAGES);
  if (start < 0) return undefined;
  const path = fileName
    .slice(start + PACKAGES.length)
    .replace(/\.d\.[cm]?ts$/, '')
    .split('/');
  // The most specific module that the profiles know: a file of its own, or the package.
  for (let length = path.length; length > 0; length--) {
    const found = moduleShapeOf(path.slice(0, length).join('/'));
    if (found) return found;
  }
  return undefined;
});

const hasClient = oncePer((program: ts.Program): boolean =>
  program.getSourceFiles().some((file) => moduleOf(file)),
);
