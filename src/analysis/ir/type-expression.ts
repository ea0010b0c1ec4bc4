import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { ClientId } from '../../clients/index.ts';

/** A type as it stands in an annotation or a JSDoc comment, in one form for both. */
export type TypeExpression =
  | { readonly is: 'name'; readonly path: readonly string[]; readonly args: readonly TypeExpression[] }
  | { readonly is: 'import'; readonly module: string; readonly path: readonly string[] }
  /** A union or an intersection. */
  | { readonly is: 'union'; readonly parts: readonly TypeExpression[] }
  | { readonly is: 'index'; readonly object: TypeExpression; readonly key: string }
  | { readonly is: 'typeof'; readonly path: readonly string[] }
  | { readonly is: 'object'; readonly fields: ReadonlyMap<string, TypeExpression> }
  /** A function or a constructor. */
  | { readonly is: 'function'; readonly returns: TypeExpression }
  /** A client's type, as the type checker has determined it. */
  | { readonly is: 'client'; readonly client: ClientId; readonly type: string }
  /** `literal` is the text of a literal type, such as the key in `Omit<Policy, 'attempts'>`. */
  | { readonly is: 'other'; readonly literal?: string };

export const OTHER_TYPE: TypeExpression = { is: 'other' };

/** An array or a dictionary. */
export const collectionOf = (item: TypeExpression): TypeExpression => ({
  is: 'name',
  path: ['Array'],
  args: [item],
});

/** A function never returns if its result has the type `never`, or `Promise<never>` and is awaited. */
export type NeverReturns = 'always' | 'if-awaited' | undefined;

export function neverReturnsWith(result: TypeExpression | undefined): NeverReturns {
  if (result?.is !== 'name') return undefined;
  if (result.path[0] === 'never') return 'always';
  return result.path[0] === 'Promise' && neverReturnsWith(result.args[0]) ? 'if-awaited' : undefined;
}

interface ImportType {
  readonly source?: TSESTree.Literal;
  readonly argument?: { readonly literal?: TSESTree.Literal };
  readonly parameter?: { readonly literal?: TSESTree.Literal };
}

interface Instantiation {
  readonly typeArguments?: TSESTree.TSTypeParameterInstantiation | undefined;
  readonly typeParameters?: TSESTree.TSTypeParameterInstantiation | undefined;
}

/**
 * Version 5 of typescript-eslint's parser calls them `typeParameters`. Later ones print a warning when that
 * is read.
 */
export const typeArgumentsOf = (node: Instantiation): TypeExpression[] | undefined =>
  ('typeArguments' in node ? node.typeArguments : node.typeParameters)?.params.map(typeExpressionOf);

function pathOf(name: TSESTree.EntityName | TSESTree.TSImportType): string[] {
  if (name.type === T.TSQualifiedName) return [...pathOf(name.left), name.right.name];
  return [name.type === T.Identifier ? name.name : ''];
}

function literalTypeOf(node: TSESTree.TSTypeLiteral): TypeExpression {
  const [only] = node.members;
  return only?.type === T.TSIndexSignature && node.members.length === 1
    ? collectionOf(typeExpressionOf(only.typeAnnotation?.typeAnnotation))
    : { is: 'object', fields: fieldTypesOf(node.members) };
}

function importTypeOf(node: TSESTree.TSImportType): TypeExpression {
  // Older parsers have the specifier in `argument` or `parameter`. Newer ones print a warning when that is
  // read.
  const given = node as ImportType;
  const source = given.source ?? (given.argument ?? given.parameter)?.literal;
  const path = node.qualifier ? pathOf(node.qualifier) : [];
  return typeof source?.value === 'string' ? { is: 'import', module: source.value, path } : OTHER_TYPE;
}

/** Reads a type annotation of the syntax tree. */
export function typeExpressionOf(node: TSESTree.TypeNode | undefined): TypeExpression {
  switch (node?.type) {
    case T.TSTypeReference:
      return { is: 'name', path: pathOf(node.typeName), args: typeArgumentsOf(node) ?? [] };
    case T.TSLiteralType:
      return node.literal.type === T.Literal
        ? { is: 'other', literal: String(node.literal.value) }
        : OTHER_TYPE;
    case T.TSNeverKeyword:
      return { is: 'name', path: ['never'], args: [] };
    case T.TSImportType:
      return importTypeOf(node);
    case T.TSUnionType:
    case T.TSIntersectionType:
      return { is: 'union', parts: node.types.map(typeExpressionOf) };
    case T.TSArrayType:
      return collectionOf(typeExpressionOf(node.elementType));
    case T.TSTupleType:
      return {
        is: 'object',
        fields: new Map(node.elementTypes.map((item, at) => [String(at), typeExpressionOf(item)])),
      };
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
    case T.TSTypeQuery:
      return { is: 'typeof', path: pathOf(node.exprName) };
    case T.TSTypeLiteral:
      return literalTypeOf(node);
    case T.TSFunctionType:
    case T.TSConstructorType:
      return { is: 'function', returns: typeExpressionOf(node.returnType?.typeAnnotation) };
    default:
      return OTHER_TYPE;
  }
}

/** The fields of an interface or a type literal. */
export function fieldTypesOf(members: readonly TSESTree.TypeElement[]): ReadonlyMap<string, TypeExpression> {
  const fields = new Map<string, TypeExpression>();
  for (const member of members) {
    if (member.type !== T.TSPropertySignature && member.type !== T.TSMethodSignature) continue;
    if (member.computed || member.key.type !== T.Identifier) continue;
    const type: TypeExpression =
      member.type === T.TSPropertySignature
        ? typeExpressionOf(member.typeAnnotation?.typeAnnotation)
        : { is: 'function', returns: typeExpressionOf(member.returnType?.typeAnnotation) };
    fields.set(member.key.name, type);
  }
  return fields;
}
