import { AST_NODE_TYPES as T, type TSESTree } from '../syntax/estree.js';
import type { ClientId } from '../clients/index.js';

/** A type as it stands in an annotation or a JSDoc comment, in one form for both. */
export type TypeExpression =
  | {
      readonly is: 'name';
      readonly path: readonly string[];
      readonly args: readonly TypeExpression[];
    }
  | { readonly is: 'import'; readonly module: string; readonly path: readonly string[] }
  | { readonly is: 'union'; readonly parts: readonly TypeExpression[] }
  | { readonly is: 'list'; readonly item: TypeExpression }
  | { readonly is: 'tuple'; readonly items: readonly TypeExpression[] }
  | { readonly is: 'index'; readonly object: TypeExpression; readonly key: string }
  | { readonly is: 'typeof'; readonly path: readonly string[] }
  | {
      readonly is: 'object';
      readonly fields: ReadonlyMap<string, TypeExpression>;
    }
  | { readonly is: 'function'; readonly returns: TypeExpression }
  /** `new (...) => T` */
  | { readonly is: 'constructor'; readonly makes: TypeExpression }
  /** A client's type, as the type checker has determined it. */
  | { readonly is: 'client'; readonly client: ClientId; readonly type: string }
  | { readonly is: 'nothing' }
  | { readonly is: 'other' };

export const OTHER_TYPE: TypeExpression = { is: 'other' };

interface ImportType {
  readonly source?: TSESTree.Literal;
  readonly argument?: { readonly literal?: TSESTree.Literal };
  readonly parameter?: { readonly literal?: TSESTree.Literal };
}

interface Instantiation {
  readonly typeArguments?: TSESTree.TSTypeParameterInstantiation | undefined;
  readonly typeParameters?: TSESTree.TSTypeParameterInstantiation | undefined;
}

/** Version 5 of typescript-eslint's parser calls them `typeParameters`. Later ones print a warning when that is read. */
export const typeArgumentsOf = (node: Instantiation): TypeExpression[] | undefined =>
  ('typeArguments' in node ? node.typeArguments : node.typeParameters)?.params.map(typeExpressionOf);

const pathOf = (name: TSESTree.EntityName | TSESTree.TSImportType): string[] | undefined => {
  switch (name.type) {
    case T.Identifier:
      return [name.name];
    case T.TSQualifiedName: {
      const left = pathOf(name.left);
      return left && [...left, name.right.name];
    }
    default:
      return undefined;
  }
};
/** `{ [key: string]: T }` is another way to say `Record<string, T>`. */
function literalTypeOf(node: TSESTree.TSTypeLiteral): TypeExpression {
  const [only] = node.members;
  return only?.type === T.TSIndexSignature && node.members.length === 1
    ? {
        is: 'name',
        path: ['Record'],
        args: [OTHER_TYPE, typeExpressionOf(only.typeAnnotation?.typeAnnotation)],
      }
    : { is: 'object', fields: fieldsOf(node.members) };
}

function importTypeOf(node: TSESTree.TSImportType): TypeExpression {
  // Older parsers have the specifier in `argument` or `parameter`. Newer ones print a warning when that is read.
  const given = node as ImportType;
  const source = given.source ?? (given.argument ?? given.parameter)?.literal;
  const path = node.qualifier ? pathOf(node.qualifier) : [];
  return source && typeof source.value === 'string' && path
    ? { is: 'import', module: source.value, path }
    : OTHER_TYPE;
}

/** Reads a type annotation of the syntax tree. */
export function typeExpressionOf(node: TSESTree.TypeNode | undefined): TypeExpression {
  if (!node) return OTHER_TYPE;
  switch (node.type) {
    case T.TSTypeReference: {
      const path = pathOf(node.typeName);
      if (!path) return OTHER_TYPE;
      return {
        is: 'name',
        path,
        args: typeArgumentsOf(node) ?? [],
      };
    }
    case T.TSImportType:
      return importTypeOf(node);
    case T.TSUnionType:
    case T.TSIntersectionType:
      return { is: 'union', parts: node.types.map(typeExpressionOf) };
    case T.TSArrayType:
      return { is: 'list', item: typeExpressionOf(node.elementType) };
    case T.TSTupleType:
      return { is: 'tuple', items: node.elementTypes.map(typeExpressionOf) };
    case T.TSNamedTupleMember:
      return typeExpressionOf(node.elementType);
    case T.TSTypeOperator:
      return typeExpressionOf(node.typeAnnotation);
    case T.TSIndexedAccessType: {
      const index = node.indexType;
      return index.type === T.TSLiteralType && index.literal.type === T.Literal
        ? { is: 'index', object: typeExpressionOf(node.objectType), key: String(index.literal.value) }
        : OTHER_TYPE;
    }
    case T.TSTypeQuery: {
      const path = pathOf(node.exprName);
      return path ? { is: 'typeof', path } : OTHER_TYPE;
    }
    case T.TSTypeLiteral:
      return literalTypeOf(node);
    case T.TSFunctionType:
      return { is: 'function', returns: typeExpressionOf(node.returnType?.typeAnnotation) };
    case T.TSConstructorType:
      return { is: 'constructor', makes: typeExpressionOf(node.returnType?.typeAnnotation) };
    case T.TSNullKeyword:
    case T.TSUndefinedKeyword:
    case T.TSVoidKeyword:
      return { is: 'nothing' };
    default:
      return OTHER_TYPE;
  }
}

/** The fields of an interface or a type literal. */
export function fieldsOf(members: readonly TSESTree.TypeElement[]): ReadonlyMap<string, TypeExpression> {
  const fields = new Map<string, TypeExpression>();
  for (const member of members) {
    if (
      (member.type !== T.TSPropertySignature && member.type !== T.TSMethodSignature) ||
      member.computed ||
      member.key.type !== T.Identifier
    ) {
      continue;
    }
    const type: TypeExpression =
      member.type === T.TSPropertySignature
        ? typeExpressionOf(member.typeAnnotation?.typeAnnotation)
        : { is: 'function', returns: typeExpressionOf(member.returnType?.typeAnnotation) };
    fields.set(member.key.name, type);
  }
  return fields;
}
