/*
 * Lists the calls of a function, and what they pass. That shows which producers and records the parameters of
 * `publish(producer, record)` can hold.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { referencesTo } from '../../support/syntax/function-references.ts';
import { isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { isCalled } from '../../support/syntax/usage.ts';
import { isReassigned, usesOf, variableOf } from '../../support/syntax/variables.ts';
import { directOperationsAt } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { isCalledOnlyByName, namesakesOf } from './possible-callers.ts';

/** The calls of a function. Undefined if it is used as a value, or is exported from an imported file. */
export function allCallsOf(context: FixContext, fn: FunctionNode): TSESTree.CallExpression[] | undefined {
  const { sourceCode } = context;
  // `const publish = async function again() { setTimeout(again); }`
  if (fn.type === T.FunctionExpression && usesOf(sourceCode, fn.id).length > 0) return undefined;
  // `service['publish']()` can call even a method that TypeScript knows as private.
  const references = 'key' in fn.parent ? undefined : referencesTo(sourceCode, fn);
  if (references?.every(isCalled)) return callsAround(references);

  // The function is exported or a method. Every mention of its name in this file must then be a call.
  if (!isCalledOnlyByName(sourceCode, fn) || context.isImported()) return undefined;
  // `producer.send(record)` does not mention a function that is named `send`.
  const mentions = namesakesOf(sourceCode, fn).filter((name) => !isClientMethod(context, name));
  return mentions.every(isCalled) ? callsAround(mentions) : undefined;
}

const isClientMethod = (context: FixContext, { parent: member }: TSESTree.Node): boolean =>
  member?.type === T.MemberExpression &&
  isCalled(member) &&
  directOperationsAt(context, member.parent).size > 0;

const callsAround = (callees: readonly TSESTree.Node[]): TSESTree.CallExpression[] =>
  callees.flatMap(({ parent }) => (parent?.type === T.CallExpression ? parent : []));

/** What every call passes for a parameter. Undefined for any other name, or if some value is not known. */
export function allArgumentsFor(context: FixContext, name: TSESTree.Node): TSESTree.Node[] | undefined {
  const variable = variableOf(context.sourceCode, name);
  const fn = variable?.defs[0]?.node;
  if (!variable || !fn || !isFunction(fn) || isReassigned(variable)) return undefined;
  // `audit(...arguments)` passes a parameter on without naming it.
  if (variable.scope.set.get('arguments')?.references.length) return undefined;

  // A pattern or a default value has no position here.
  const position = parametersOf(fn).findIndex((parameter) => parameter === variable.identifiers[0]);
  const calls = position < 0 ? undefined : allCallsOf(context, fn);
  return calls?.every(hasFixedPositions)
    ? calls.flatMap((call) => call.arguments[position] ?? [])
    : undefined;
}

export const hasFixedPositions = (call: TSESTree.CallExpression): boolean =>
  call.arguments.every(({ type }) => type !== T.SpreadElement);
