/*
 * Lists every call on a producer that cannot leave its file. A variable, a `#private` field or a parameter
 * may hold it. Each of those may only have its methods called, or be passed to a function of the file.
 * After `createLogger({ producer })` or `return producer`, unseen code may send into the transaction.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { declaredFunction } from '../../support/syntax/function-references.js';
import { parametersOf } from '../../support/syntax/parameters.js';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.js';
import { isCalled } from '../../support/syntax/usage.js';
import { usesOf } from '../../support/syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { isCreation, valueOfPrivateVariable } from './creation.js';
import { isJavaCall } from './java-api.js';
import { allArgumentsFor, hasFixedPositions } from './known-calls.js';
import { allNodesOf } from './references.js';

/** A variable, a field or a parameter, with every value that it gets and every place that reads it. */
interface Holder {
  readonly values: readonly TSESTree.Node[];
  readonly uses: readonly TSESTree.Node[];
}

/** Undefined if code that this file does not show may have the producer. */
export function allCallsOn(context: FixContext, producer: TSESTree.Node): TSESTree.Node[] | undefined {
  const calls: TSESTree.Node[] = [];
  const expressions = new Set([producer]);
  // The loop also visits the expressions that it adds.
  for (const expression of expressions) {
    if (isCreation(context, expression)) continue;
    const holder = holderOf(context, expression);
    if (!holder) return undefined;

    for (const value of holder.values) expressions.add(unwrapped(value));
    for (const use of holder.uses.map(wrapped)) {
      const call = javaCallOn(use);
      const parameter = parameterFor(context.sourceCode, use);
      if (call) calls.push(call);
      else if (parameter) expressions.add(parameter);
      else return undefined;
    }
  }
  return calls;
}

function holderOf(context: FixContext, name: TSESTree.Node): Holder | undefined {
  const { sourceCode } = context;
  if (name.type === T.MemberExpression && name.property.type === T.PrivateIdentifier) {
    return privateField(sourceCode, name.property.name);
  }
  const value = valueOfPrivateVariable(sourceCode, name);
  const values = value ? [value] : allArgumentsFor(context, name);
  return values && { values, uses: usesOf(sourceCode, name) };
}

function privateField(source: Source, name: string): Holder | undefined {
  const values: TSESTree.Node[] = [];
  const uses: TSESTree.Node[] = [];
  for (const node of allNodesOf(source)) {
    if (node.type !== T.PrivateIdentifier || node.name !== name) continue;
    const { parent: member } = node;
    if (member.type === T.PropertyDefinition) {
      if (member.value) values.push(member.value);
    } else if (member.type !== T.MemberExpression) {
      return undefined; // `get #producer() { … }`
    } else if (isAssignmentTo(member, member.parent)) {
      values.push(member.parent.right);
    } else {
      uses.push(member);
    }
  }
  return { values, uses };
}

/** `this.#producer = value;`, but not `shared = this.#producer = value`. */
const isAssignmentTo = (field: TSESTree.Node, node: TSESTree.Node): node is TSESTree.AssignmentExpression =>
  node.type === T.AssignmentExpression && node.left === field && node.parent.type === T.ExpressionStatement;

/** The call in `producer.send(record)`, given its `producer`. */
function javaCallOn(receiver: TSESTree.Node): TSESTree.Node | undefined {
  const { parent: method } = receiver;
  if (method?.type !== T.MemberExpression || method.object !== receiver || !isCalled(method)) {
    return undefined;
  }
  return method.parent.type === T.CallExpression && isJavaCall(method.parent) ? method.parent : undefined;
}

/** The parameter that gets an argument, if the callee is a function of this file. */
function parameterFor(source: Source, argument: TSESTree.Node): TSESTree.Node | undefined {
  const { parent: call } = argument;
  if (call?.type !== T.CallExpression || !hasFixedPositions(call)) return undefined;
  const fn = declaredFunction(source, call.callee);
  return fn && parametersOf(fn)[call.arguments.findIndex((other) => other === argument)];
}
