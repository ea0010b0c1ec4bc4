/* Lowers functions: parameters, `this`, hoisting and the implicit return. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { FunctionNode } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { lowerBinding } from './assignments.ts';
import {
  Builder,
  UNDEFINED,
  type FunctionOptions,
  type ModuleContext,
  type LexicalScope,
} from './builder.ts';
import { EXCEPTION, RECEIVER, REST, type IrFunction, type Operand } from './instructions.ts';
import type { TypeTag } from './jsdoc.ts';
import { boundNames, hoistedNames, initialisedNames } from './names.ts';
import { neverReturnsWith, typeExpressionOf, type TypeExpression } from './type-expression.ts';

type Header = Pick<IrFunction, 'name' | 'kind' | 'at'> &
  Partial<Pick<IrFunction, 'isAsync' | 'isGenerator' | 'isPrivate' | 'decorators'>>;

/** Starts a function inside of `outer`, or a module's top level. */
export function beginFunction(module: ModuleContext, outer: Builder | undefined, header: Header): Builder {
  const fn: IrFunction = {
    isAsync: false,
    isGenerator: false,
    isPrivate: false,
    decorators: [],
    ...header,
    parent: outer?.fn,
    depth: outer ? outer.fn.depth + 1 : 0,
    blocks: [],
    parameters: [],
    parameterNames: [],
    restIndex: undefined,
    neverReturns: undefined,
    registerCount: EXCEPTION + 1,
    instructionCount: 0,
    captures: new Set(),
    names: new Set(),
  };
  module.functions.push(fn);
  const scope: LexicalScope = { parent: outer?.scope, variables: new Map() };
  const b = new Builder(module, fn, scope);
  if (fn.kind !== 'arrow') b.emit({ op: 'write', variable: b.declare('this'), from: RECEIVER, at: fn.at });
  return b;
}

/** The annotation of a binding pattern. */
export function annotationOf(pattern: TSESTree.Node): TypeExpression | undefined {
  const node = pattern.type === T.AssignmentPattern ? pattern.left : pattern;
  const annotation = 'typeAnnotation' in node ? node.typeAnnotation : undefined;
  return annotation?.type === T.TSTypeAnnotation ? typeExpressionOf(annotation.typeAnnotation) : undefined;
}

/** Registers type parameters as aliases of their bounds. */
export function declareTypeParameters(
  b: Builder,
  declaration: TSESTree.TSTypeParameterDeclaration | undefined,
): void {
  for (const { name, constraint } of declaration?.params ?? []) {
    if (constraint) b.module.types.set(name.name, typeExpressionOf(constraint));
  }
}

/** The JSDoc type of the parameter at a position, with the fields that `@param {T} options.name` gives it. */
function documentedType(
  tags: readonly TypeTag[],
  pattern: TSESTree.Node,
  position: number,
): TypeExpression | undefined {
  const all = tags.filter(({ tag }) => tag === 'param');
  const ofParameters = all.filter(({ name }) => name?.includes('.') !== true);
  const target = pattern.type === T.AssignmentPattern ? pattern.left : pattern;
  // A destructured parameter has no name, so it is matched by its position.
  const tag =
    target.type === T.Identifier
      ? ofParameters.find(({ name }) => name === target.name)
      : ofParameters[position];
  if (!tag) return undefined;

  const prefix = `${tag.name ?? ''}.`;
  const fields = new Map<string, TypeExpression>();
  for (const { name, type } of all) {
    if (name?.startsWith(prefix)) fields.set(name.slice(prefix.length), type);
  }
  return fields.size > 0 ? { is: 'object', fields } : tag.type;
}

function lowerParameters(b: Builder, node: FunctionNode, tags: readonly TypeTag[]): void {
  const parameters = parametersOf(node);
  // All names are declared first, because a default value may refer to another parameter.
  for (const name of parameters.flatMap(boundNames)) b.declare(name);
  for (const parameter of parameters) {
    if (parameter.type !== T.RestElement) b.fn.parameters.push(b.register());
  }
  for (const [position, declared] of parameters.entries()) {
    const pattern = declared.type === T.TSParameterProperty ? declared.parameter : declared;
    const type =
      annotationOf(pattern) ??
      b.module.tagsOf(declared).find(({ tag }) => tag === 'type')?.type ??
      documentedType(tags, pattern, position);
    b.fn.parameterNames.push(pattern.type === T.Identifier ? pattern.name : undefined);
    if (pattern.type === T.RestElement) b.fn.restIndex = position;
    // `declare` returns the variable from above, whose type applies to every write. A pattern such as
    // `{ producer }: Options` has no single variable, so `b.typed` puts the type on the argument instead.
    if (pattern.type === T.Identifier) b.declare(pattern.name).type = type;
    b.statement(() => {
      const value = b.fn.parameters[position] ?? REST;
      lowerBinding(
        b,
        pattern.type === T.RestElement ? pattern.argument : pattern,
        pattern.type === T.Identifier ? value : b.typed(value, type, pattern),
      );
    });
  }
}

/**
 * Declares the `var`s of a function's body. Each starts as undefined, like `let name;`. One that a statement
 * of the body itself initialises is left to that statement, so that it is assigned once, like a `const`.
 */
export function hoistVariables(b: Builder, body: readonly TSESTree.Node[], owner: TSESTree.Node): void {
  const names = body.flatMap(hoistedNames);
  if (names.length === 0) return;
  const initialised = new Set(body.flatMap(initialisedNames));
  for (const name of names) {
    if (b.scope.variables.has(name)) continue; // a parameter, or an earlier `var`
    b.declare(name);
    if (!initialised.has(name)) b.write(name, UNDEFINED, owner);
  }
}

/** Lowers a function and gives its closure. `prototype` is the base class of a constructor. */
export function lowerFunction(
  outer: Builder,
  node: FunctionNode,
  options: FunctionOptions = {},
  prototype?: Operand,
): Operand {
  const at = outer.at(node);
  const b = beginFunction(outer.module, outer, {
    name: options.name ?? node.id?.name,
    kind: options.kind ?? (node.type === T.ArrowFunctionExpression ? 'arrow' : 'function'),
    isAsync: node.async,
    isGenerator: node.generator,
    isPrivate: options.isPrivate ?? false,
    decorators: options.decorators ?? [],
    at,
  });
  const tags = options.tags?.length ? options.tags : b.module.tagsOf(node);
  declareTypeParameters(b, node.typeParameters);
  b.returnType = node.returnType
    ? typeExpressionOf(node.returnType.typeAnnotation)
    : tags.find(({ tag }) => tag === 'returns')?.type;
  b.fn.neverReturns = neverReturnsWith(b.returnType);
  lowerParameters(b, node, tags);

  // The constructor of a subclass initialises its fields after `super()`.
  if (prototype === undefined) options.initialise?.(b);
  else b.initialise = options.initialise;
  if (node.body.type === T.BlockStatement) {
    hoistVariables(b, node.body.body, node);
    b.module.lowerStatements(b, node.body.body);
    b.end({ op: 'return', value: UNDEFINED, at });
  } else {
    const value = b.typed(b.expression(node.body), b.returnType, node.body);
    b.end({ op: 'return', value, at: b.at(node.body) });
  }
  return outer.value({ op: 'closure', fn: b.fn, ...(prototype !== undefined && { prototype }), at });
}

/** Lowers a function expression; a named one can call itself by its name. */
export function lowerFunctionExpression(
  b: Builder,
  node: FunctionNode,
  options: FunctionOptions | undefined,
): Operand {
  const { id } = node;
  if (!id) return lowerFunction(b, node, options);
  let closure = UNDEFINED;
  b.inScope(() => {
    b.declare(id.name);
    closure = lowerFunction(b, node, options);
    b.write(id.name, closure, id);
  });
  return closure;
}
