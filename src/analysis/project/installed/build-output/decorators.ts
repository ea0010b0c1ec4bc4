/*
 * Puts the decorators of methods and fields back on them. As in source code, a class's decorator is taken to
 * return the class.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import { isClass, type ClassNode } from '../../../../support/syntax/node-kinds.ts';
import { staticName } from '../../../../support/syntax/static-name.ts';
import { helperOf } from './helper-names.ts';
import {
  argumentsOf,
  identifier,
  identifierOf,
  nodeAt,
  propertyOf,
  rewrite,
  stringOf,
  type AstNode,
} from './nodes.ts';

const elementsOf = (list: AstNode | undefined): AstNode[] =>
  list?.type === T.ArrayExpression ? list.elements.filter((element) => element !== null) : [];

/** What `emitDecoratorMetadata` has recorded under a key. */
const metadataIn = (list: readonly AstNode[], key: string): AstNode | undefined =>
  list
    .map((decorator) => argumentsOf(decorator, '__metadata', '__decorateMetadata'))
    .find(([name]) => stringOf(name) === key)?.[1];

/** Declares the class of an injected field or parameter. */
function annotate(target: AstNode | undefined, recorded: AstNode | undefined): void {
  // For a class that it cannot resolve, tsc writes
  // `typeof (_a = typeof Bus !== "undefined" && Bus) === "function" ? _a : Object`.
  let typeName = recorded;
  if (recorded?.type === T.ConditionalExpression) {
    rewrite(recorded.test, (child) => {
      if (child.type === T.LogicalExpression) typeName = child.right;
      return undefined;
    });
  }
  if (!target || typeName?.type !== T.Identifier) return;
  const typeAnnotation = nodeAt(typeName, T.TSTypeReference, { typeName });
  Object.assign(target, { typeAnnotation: nodeAt(typeName, T.TSTypeAnnotation, { typeAnnotation }) });
}

function decorate(owner: ClassNode, name: string | undefined, list: readonly AstNode[]): void {
  const members = owner.body.body;
  const named = (wanted: string): TSESTree.ClassElement | undefined =>
    members.find((member) => 'key' in member && staticName(member.key, member.computed) === wanted);
  const decorators = list
    .filter((decorator) => !helperOf(decorator)?.startsWith('__'))
    .map((expression) => nodeAt(expression, T.Decorator, { expression }));
  if (name === undefined) {
    owner.decorators = decorators;
    const constructor = named('constructor');
    if (constructor?.type === T.MethodDefinition) {
      for (const [index, type] of elementsOf(metadataIn(list, 'design:paramtypes')).entries()) {
        annotate(constructor.value.params[index], type);
      }
    }
    return;
  }
  // Before ES2022, the output has no declaration of a field.
  const target = named(name) ?? nodeAt(owner, T.PropertyDefinition, { key: identifier(owner, name) });
  if (!members.includes(target)) members.push(target);
  Object.assign(target, { decorators });
  if (target.type === T.PropertyDefinition) annotate(target, metadataIn(list, 'design:type'));
}

/** A call that applies decorators. */
interface Application {
  /** The array of decorators, or the variable that holds it. */
  readonly list: AstNode | undefined;
  /** The name of the member; undefined for a class. */
  readonly key?: AstNode | undefined;
  /** What is left of the call. */
  readonly result?: AstNode | undefined;
}

function applicationOf(call: TSESTree.CallExpression): Application | undefined {
  const [first, second, third, fourth, fifth] = call.arguments;
  switch (helperOf(call)) {
    // `experimentalDecorators`, from tsc and from esbuild
    case '__decorate':
    case '__decorateClass':
      return third ? { list: first, key: third } : { list: first, result: second };
    // The same, from Babel
    case '__applyDecoratedDescriptor':
      return { list: third, key: second };
    // Standard decorators, from tsc and from esbuild
    case '__esDecorate':
      return stringOf(propertyOf(fourth, 'kind')) === 'class'
        ? { list: third, result: second }
        : { list: third, key: propertyOf(fourth, 'name') };
    case '__decorateElement':
      return second?.type === T.Literal && second.value === 0
        ? { list: fourth, result: fifth }
        : { list: fourth, key: third };
    default:
      return undefined;
  }
}

/** The variables in which a compiler keeps a list of decorators, such as `_run_dec` or `_run_decorators`. */
const LIST_VARIABLE = /_dec(?:orators)?_?\d*$/;

/** A field's initial value: tsc's third argument, or esbuild's fourth, whose second is a number. */
function initialValueIn(call: TSESTree.CallExpression): AstNode {
  const [, second, third, fourth] = call.arguments;
  return (second?.type === T.Literal ? fourth : third) ?? identifier(call, 'undefined');
}

export function restoreDecorators(program: TSESTree.Program): void {
  const classes: ClassNode[] = [];
  const lists = new Map<string | undefined, AstNode>();
  const applications: (Application & { readonly start: number })[] = [];

  /** Records a call that applies decorators, and gives what replaces it. */
  function takeCall(call: TSESTree.CallExpression): AstNode | undefined {
    if (helperOf(call) === '__runInitializers') return initialValueIn(call);
    const found = applicationOf(call);
    if (!found) return undefined;
    applications.push({
      ...found,
      list: lists.get(identifierOf(found.list)) ?? found.list,
      start: call.range[0],
    });
    return found.result ?? identifier(call, 'undefined');
  }

  rewrite(program, (node) => {
    if (isClass(node)) {
      classes.push(node);
    } else if (node.type === T.AssignmentExpression && LIST_VARIABLE.test(identifierOf(node.left) ?? '')) {
      lists.set(identifierOf(node.left), node.right);
    } else if (node.type === T.MethodDefinition && node.key.type === T.SequenceExpression) {
      // The lists may be evaluated in a key: `[(_run_dec = [retry], "run")]() {}`.
      Object.assign(node, { key: node.key.expressions.at(-1) });
    }
    return node.type === T.CallExpression ? takeCall(node) : undefined;
  });
  for (const { list, key, start } of applications) {
    // The call is in a static block of its class, or follows the class. The classes are in the order of their
    // ends.
    const owner = classes.findLast(({ range }) => range[0] < start);
    if (owner && (!key || stringOf(key) !== undefined)) decorate(owner, stringOf(key), elementsOf(list));
  }
}
