/*
 * Reads the declared type of a producer, to tell whether a new `abortTransaction()` compiles. It follows
 * annotations, aliases, base types, factories and imports. It needs no type checker, and gives up on any
 * other type, such as `Pick<Producer, 'send'>`.
 */
import { dirname, join } from 'node:path';
import { declarationsBeside, declarationsOf } from '../../analysis/project/installed/installed-wrappers.ts';
import { installedFolderOf } from '../../analysis/project/resolution/packages.ts';
import { findByPath } from '../../analysis/project/resolution/source-paths.ts';
import { JAVA_ABORT } from '../../clients/java-methods.ts';
import { enclosingClass } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { lastNameOf, memberName, staticName } from '../../support/syntax/static-name.ts';
import { variableNamed } from '../../support/syntax/variables.ts';
import { parsedFiles, type Code } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { classFieldOf } from '../editing/fields.ts';

/** How many declarations are followed from the producer to its type, and how many re-exports of one name. */
const MAX_DEPTH = 20;
const MAX_RE_EXPORTS = 3;

/** A node, with the path from which its file's imports are resolved. */
interface Declaration extends Code {
  readonly file: string;
}

/** Whether a call of a method without arguments compiles, by default `abortTransaction()`. */
export function typeAllowsAbort(
  context: FixContext,
  receiver: TSESTree.Node,
  method: string = JAVA_ABORT,
): boolean {
  const start = { source: context.sourceCode, file: context.location.file, node: receiver };
  const found = memberOf(context, start, method, 0);
  return found !== undefined && (found === 'any' || takesNoArguments(found.node));
}

/** Whether the type says `abortTransaction(): void`, as Java's does. */
export function declaresBlockingAbort(context: FixContext, receiver: TSESTree.Node): boolean {
  const start = { source: context.sourceCode, file: context.location.file, node: receiver };
  const found = memberOf(context, start, JAVA_ABORT, 0);
  const signature = typeof found === 'object' ? signatureOf(found.node) : undefined;
  const result = signature && 'returnType' in signature ? signature.returnType : undefined;
  return result?.typeAnnotation.type === T.TSVoidKeyword;
}

function signatureOf(member: TSESTree.Node): TSESTree.Node | null {
  const annotation = 'typeAnnotation' in member ? member.typeAnnotation : undefined;
  const type = annotation?.type === T.TSTypeAnnotation ? annotation.typeAnnotation : undefined;
  return type ?? ('value' in member ? (member.value as TSESTree.Node | null) : member);
}

/** Whether a member is a public method, or a field with a function, that can be called without arguments. */
function takesNoArguments(member: TSESTree.Node): boolean {
  if ('accessibility' in member && member.accessibility && member.accessibility !== 'public') return false;
  if ('optional' in member && member.optional) return false;

  const signature = signatureOf(member);
  const isOptional = (parameter: TSESTree.Node): boolean =>
    parameter.type === T.AssignmentPattern || ('optional' in parameter && parameter.optional === true);
  return !!signature && 'params' in signature && signature.params.every(isOptional);
}

/** The declaration of a member of a value or a type, or `'any'` if that has no type. */
function memberOf(
  context: FixContext,
  at: Declaration,
  name: string,
  depth: number,
): Declaration | 'any' | undefined {
  const { node } = at;
  if (depth > MAX_DEPTH) return undefined;
  if (node.type === T.TSAnyKeyword || isUntypedParameter(node)) return 'any';

  const declared = membersIn(node).find(
    (member) => 'key' in member && 'computed' in member && staticName(member.key, member.computed) === name,
  );
  if (declared) return { ...at, node: declared };

  for (const next of typeSourcesOf(context, at, depth + 1)) {
    const found = next === 'any' ? next : memberOf(context, next, name, depth + 1);
    if (found) return found;
  }
  return undefined;
}

/** Whether a node is an implicitly `any` parameter. In `run((producer) => …)`, `run` gives the type. */
function isUntypedParameter(node: TSESTree.Node): boolean {
  const fn = node.parent;
  if (node.type !== T.Identifier || node.typeAnnotation || !fn || !isFunction(fn)) return false;
  const isDeclared =
    fn.type === T.FunctionDeclaration ||
    fn.parent.type === T.MethodDefinition ||
    (fn.parent.type === T.VariableDeclarator && !fn.parent.id.typeAnnotation);
  return isDeclared && fn.params.includes(node);
}

function membersIn(node: TSESTree.Node): readonly TSESTree.Node[] {
  if (node.type === T.TSTypeLiteral) return node.members;
  const hasBody = node.type === T.TSInterfaceDeclaration || node.type === T.ClassDeclaration;
  return hasBody ? node.body.body : [];
}

/** The declaration of a field of a value or a type, as a list of at most one. */
function fieldIn(
  context: FixContext,
  owner: Declaration,
  name: string | undefined,
  depth: number,
): (Declaration | 'any')[] {
  const field = memberOf(context, owner, name ?? '', depth);
  return field ? [field] : [];
}

/** Where to look next for the members of a value or a type: its annotation, its declaration or its parts. */
function typeSourcesOf(context: FixContext, at: Declaration, depth: number): (Declaration | 'any')[] {
  const { node } = at;
  const annotation = 'typeAnnotation' in node ? node.typeAnnotation : undefined;
  if (annotation) return [{ ...at, node: annotation }];
  if (node.type === T.Identifier) return typeSourcesOfName(context, { ...at, node }, depth);
  if (node.type !== T.MemberExpression) {
    return partsOf(node).flatMap((part) => (part ? { ...at, node: part } : []));
  }

  const field = classFieldOf(node);
  if (field) return [{ ...at, node: field }];
  const owner = node.object.type === T.ThisExpression ? enclosingClass(node) : node.object;
  return owner ? fieldIn(context, { ...at, node: owner }, memberName(node), depth) : [];
}

function typeSourcesOfName(
  context: FixContext,
  at: Declaration & { readonly node: TSESTree.Identifier },
  depth: number,
): (Declaration | 'any')[] {
  const { node } = at;
  const { parent } = node;
  // `function publish({ producer }: Options)` or `const { producer } = options`
  if (parent.type === T.Property && parent.parent.type === T.ObjectPattern) {
    const pattern = parent.parent;
    const init = pattern.parent.type === T.VariableDeclarator ? pattern.parent.init : undefined;
    const owner = pattern.typeAnnotation ?? init;
    return owner
      ? fieldIn(context, { ...at, node: owner }, staticName(parent.key, parent.computed), depth)
      : [];
  }
  if (parent.type === T.VariableDeclarator && parent.id === node) {
    return parent.init ? [{ ...at, node: parent.init }] : [];
  }
  return declarationsNamed(context, at, node.name).filter((other) => other.node !== node);
}

/** The nodes that give a node its type. A function stands for its result, because only calls lead to it. */
function partsOf(node: TSESTree.Node): readonly (TSESTree.Node | null | undefined)[] {
  switch (node.type) {
    case T.TSTypeReference:
      return /^(?:Promise|Readonly)$/.test(lastNameOf(node.typeName) ?? '')
        ? [node.typeArguments?.params[0]]
        : [node.typeName];
    case T.TSInterfaceDeclaration:
      return node.extends.map(({ expression }) => expression);
    case T.ClassDeclaration:
      return [node.superClass];
    case T.TSIntersectionType:
      return node.types;
    case T.TSUnionType: {
      const present = node.types.filter(
        ({ type }) => type !== T.TSNullKeyword && type !== T.TSUndefinedKeyword,
      );
      return present.length === 1 ? present : [];
    }
    case T.TSNonNullExpression:
      return [node.expression];
    case T.AwaitExpression:
      return [node.argument];
    case T.CallExpression:
    case T.NewExpression:
      return [node.callee];
    case T.PropertyDefinition:
    case T.MethodDefinition:
      return [node.value];
    default:
      return 'returnType' in node ? [node.returnType] : [];
  }
}

/** The declarations of a name, in its own file or in the one from which it is imported. */
function declarationsNamed(context: FixContext, at: Declaration, name: string): Declaration[] {
  return (variableNamed(at.source, name, at.node)?.defs ?? []).flatMap(({ node, name: identifier, type }) => {
    if (node.type === T.ImportSpecifier && node.parent.type === T.ImportDeclaration) {
      return exportsOf(context, at.file, node.parent.source.value, lastNameOf(node.imported), 0);
    }
    return { ...at, node: ['Parameter', 'Variable'].includes(type) ? identifier : node };
  });
}

/** The declarations of what a module exports under a name. `from` is the file that imports it. */
function exportsOf(
  context: FixContext,
  from: string,
  specifier: string,
  name = '',
  depth: number,
): Declaration[] {
  const file = depth > MAX_RE_EXPORTS ? undefined : typesFileOf(context, from, specifier);
  const source = file && parsedFiles(context.analysis, context.parse)(file);
  if (!source) return [];

  return source.ast.body.flatMap((statement) => {
    if (statement.type === T.ExportAllDeclaration) {
      return statement.exported ? [] : exportsOf(context, file, statement.source.value, name, depth + 1);
    }
    if (statement.type !== T.ExportNamedDeclaration) return [];

    // `export { local as name }`, with or without `from`
    const listed = statement.specifiers.find(({ exported }) => lastNameOf(exported) === name);
    const local = listed && lastNameOf(listed.local);
    if (statement.source) {
      return local ? exportsOf(context, file, statement.source.value, local, depth + 1) : [];
    }

    // `export interface Name { … }`
    const { declaration } = statement;
    const isDeclared =
      declaration && source.getDeclaredVariables(declaration).some((variable) => variable.name === name);
    return (local ?? isDeclared)
      ? declarationsNamed(context, { source, file, node: statement }, local ?? name)
      : [];
  });
}

/** The source or the declaration file with the types of a module. */
function typesFileOf({ analysis }: FixContext, from: string, specifier: string): string | undefined {
  const isRelative = specifier.startsWith('.');
  const file = isRelative ? findByPath(join(dirname(from), specifier)) : analysis.fileOf(specifier, from);
  if (file) return /\.[cm]?tsx?$/.test(file) ? file : declarationsBeside(file);
  const folder = isRelative ? undefined : installedFolderOf(specifier, dirname(from));
  return folder && declarationsOf(join(folder, 'index.js'));
}
