/* Lowers declarations, and records imports, exports and types. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { staticName } from '../../support/syntax/static-name.ts';
import { lowerBinding } from './assignments.ts';
import { addAlias, UNDEFINED, type Builder } from './builder.ts';
import { requiredSpecifier } from './calls.ts';
import { annotationOf, lowerFunction } from './functions.ts';
import { isConstant, type Operand, type Property } from './instructions.ts';
import { declarationOf, hoistedNames, lexicalNames, pathOf } from './names.ts';
import {
  fieldTypesOf,
  neverReturnsWith,
  typeArgumentsOf,
  typeExpressionOf,
  type TypeExpression,
} from './type-expression.ts';

/** The hidden variable that holds `export default …`. */
export const DEFAULT_EXPORT = 'default';

const nameOf = (node: TSESTree.Node): string => staticName(node, false) ?? '';

/** Undefined for `import * as kafka`. */
function importedNameOf(part: TSESTree.ImportClause): string | undefined {
  if (part.type === T.ImportSpecifier) return nameOf(part.imported);
  return part.type === T.ImportDefaultSpecifier ? 'default' : undefined;
}

function recordImport({ module }: Builder, node: TSESTree.ImportDeclaration): void {
  for (const part of node.specifiers) {
    const name = importedNameOf(part);
    module.imports.set(part.local.name, { specifier: node.source.value, name });
    if (name !== undefined && name !== 'default') addAlias(module, name, part.local.name);
  }
}

function recordExport({ module }: Builder, node: TSESTree.ExportNamedDeclaration): void {
  for (const { local, exported } of node.specifiers) {
    module.exports.set(
      nameOf(exported),
      node.source ? { specifier: node.source.value, name: nameOf(local) } : nameOf(local),
    );
    addAlias(module, nameOf(local), nameOf(exported));
  }
  const { declaration } = node;
  if (!declaration) return;
  const names =
    'id' in declaration && declaration.id
      ? [nameOf(declaration.id)]
      : [...lexicalNames(declaration), ...hoistedNames(declaration)];
  for (const name of names) module.exports.set(name, name);
}

function recordDefaultExport(b: Builder, node: TSESTree.Node): void {
  // `export default publish` and `export default function publish() {}` export a variable of their own.
  const isLocalName = node.type === T.Identifier && !b.module.imports.has(node.name);
  const name = isLocalName ? node.name : (lexicalNames(node)[0] ?? DEFAULT_EXPORT);
  b.declare(DEFAULT_EXPORT);
  b.module.exports.set('default', name);
}

function interfaceType(node: TSESTree.TSInterfaceDeclaration): TypeExpression {
  // Version 5 of the parser leaves out empty lists.
  const bases = ((node.extends as TSESTree.TSInterfaceHeritage[] | undefined) ?? []).map(
    (base): TypeExpression => ({
      is: 'name',
      path: pathOf(base.expression),
      args: typeArgumentsOf(base) ?? [],
    }),
  );
  // `union` stands for an intersection too.
  return { is: 'union', parts: [...bases, { is: 'object', fields: fieldTypesOf(node.body.body) }] };
}

/** Records what a statement contributes before any statement of its block runs. */
function hoist(b: Builder, statement: TSESTree.Node): void {
  const { module } = b;
  const node = declarationOf(statement);
  for (const name of lexicalNames(node)) b.declare(name);
  if (statement.type === T.ExportNamedDeclaration) {
    recordExport(b, statement);
  } else if (statement.type === T.ExportDefaultDeclaration) {
    recordDefaultExport(b, node);
  } else if (node.type === T.ImportDeclaration) {
    recordImport(b, node);
  } else if (node.type === T.ExportAllDeclaration) {
    if (node.exported) {
      module.exports.set(nameOf(node.exported), { specifier: node.source.value, name: undefined });
    } else {
      module.reexports.push(node.source.value);
    }
  } else if (
    node.type === T.TSImportEqualsDeclaration &&
    node.moduleReference.type === T.TSExternalModuleReference
  ) {
    module.imports.set(node.id.name, { specifier: nameOf(node.moduleReference.expression), name: undefined });
  }

  if (node.type === T.TSTypeAliasDeclaration) {
    module.types.set(node.id.name, typeExpressionOf(node.typeAnnotation));
  } else if (node.type === T.TSInterfaceDeclaration) {
    module.types.set(node.id.name, interfaceType(node));
  }
}

/** Gives `declare function halt(): never` its type. Any other such function is an unknown global. */
function declareIfNeverReturns(b: Builder, node: TSESTree.TSDeclareFunction): void {
  const { id } = node;
  const returns = typeExpressionOf(node.returnType?.typeAnnotation);
  if (!node.declare || !id || !neverReturnsWith(returns)) return;
  b.declare(id.name).type = { is: 'function', returns };
  b.statement(() => {
    b.write(id.name, b.prim('unknown', [], id), node);
  });
}

/** Declares the names of a block and defines its functions. */
export function hoistDeclarations(b: Builder, statements: readonly TSESTree.Node[]): void {
  for (const statement of statements) hoist(b, statement);
  for (const statement of statements) {
    const node = declarationOf(statement);
    if (node.type === T.TSDeclareFunction) declareIfNeverReturns(b, node);
    if (node.type !== T.FunctionDeclaration) continue;
    b.statement(() => {
      b.write(
        node.id?.name ?? DEFAULT_EXPORT,
        lowerFunction(b, node, { tags: b.module.tagsOf(statement) }),
        node,
      );
    });
  }
}

/** Lets `const { Kafka } = require('…')` name types in JSDoc, as an import does. */
function recordRequire({ module }: Builder, { id, init }: TSESTree.VariableDeclarator): void {
  const specifier = init ? requiredSpecifier(init) : undefined;
  if (specifier === undefined) return;
  if (id.type === T.Identifier) module.imports.set(id.name, { specifier, name: undefined });
  if (id.type !== T.ObjectPattern) return;
  for (const part of id.properties) {
    if (part.type === T.Property && part.value.type === T.Identifier) {
      module.imports.set(part.value.name, { specifier, name: nameOf(part.key) });
    }
  }
}

/** The value of a variable without an initialiser. That of `declare const producer` is set elsewhere. */
const defaultValueOf = (b: Builder, { declare }: TSESTree.VariableDeclaration, id: TSESTree.Node): Operand =>
  declare ? b.prim('unknown', [], id) : UNDEFINED;

export function lowerVariables(
  b: Builder,
  node: TSESTree.VariableDeclaration,
  statement: TSESTree.Node,
): void {
  const tags = b.module.tagsOf(statement);
  const documented = tags.find(({ tag }) => tag === 'type')?.type;
  for (const declarator of node.declarations) {
    const { id, init } = declarator;
    const type = annotationOf(id) ?? documented;
    const variable = id.type === T.Identifier ? b.resolve(id.name) : undefined;
    if (variable && type) variable.type = type;
    recordRequire(b, declarator);
    // `var producer;` keeps the value that the variable has.
    if (!init && node.kind === 'var' && !node.declare) continue;

    const value = init ? b.expression(init, { name: variable?.name, tags }) : defaultValueOf(b, node, id);
    lowerBinding(b, id, variable ? value : b.typed(value, type, id));
  }
}

/** `import Kafka = KafkaJS.Kafka` names a value, a type or both. */
export function lowerImportAlias(b: Builder, node: TSESTree.TSImportEqualsDeclaration): void {
  if (node.moduleReference.type === T.TSExternalModuleReference) return; // `hoist` records a `require`
  const path = pathOf(node.moduleReference);
  const [firstName = '', ...members] = path;
  const value = members.reduce(
    (object, name) => b.value({ op: 'load', object, key: { constant: name }, at: b.at(node) }),
    b.read(firstName, node),
  );
  b.write(node.id.name, value, node);
  b.module.types.set(node.id.name, { is: 'name', path, args: [] });
}

export function lowerEnum(b: Builder, node: TSESTree.TSEnumDeclaration): void {
  // Older parsers have the members on the declaration.
  const { members } =
    (node as { body?: TSESTree.TSEnumBody }).body ?? (node as Pick<TSESTree.TSEnumBody, 'members'>);
  let next = 0;
  const properties = members.flatMap((member): Property[] => {
    const at = b.at(member);
    const key = { constant: nameOf(member.id) };
    const value = member.initializer ? b.expression(member.initializer) : { constant: next };
    const number = isConstant(value) && typeof value.constant === 'number' ? value.constant : undefined;
    next = (number ?? next) + 1;
    // A numeric member also maps its value to its name, as in `ErrorCode[error.code]`.
    return [{ key, value, at }, ...(number === undefined ? [] : [{ key: value, value: key, at }])];
  });
  b.write(node.id.name, b.value({ op: 'object', properties, at: b.at(node) }), node);
}

/** A TypeScript namespace is an object of the values that it exports. */
export function lowerNamespace(b: Builder, node: TSESTree.TSModuleDeclaration): void {
  if (node.declare || node.id.type !== T.Identifier) return;
  // `module name;` has no body. In version 5 of the parser, that of `namespace A.B` is another declaration.
  const block = node.body as TSESTree.Node | undefined;
  const body = block?.type === T.TSModuleBlock ? block.body : [];
  const at = b.at(node);
  let object = UNDEFINED;
  b.inScope(() => {
    b.module.lowerStatements(b, body.map(declarationOf));
    const names = body.filter(({ type }) => type === T.ExportNamedDeclaration).flatMap(lexicalNames);
    const entries = names.map((name) => [name, b.read(name, node)] as const);
    object = b.record(entries, at);
  });
  b.write(node.id.name, object, node);
}
