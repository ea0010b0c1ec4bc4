/*
 * Lists the calls of a function, and what they pass, if no other code can call it. The restart uses them to
 * find out which producers and records the parameters of `publish(producer, record)` can hold.
 */
import { parse } from 'node:path';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { referencesTo } from '../../support/syntax/function-references.js';
import { isFunction, type FunctionNode } from '../../support/syntax/node-kinds.js';
import { parametersOf } from '../../support/syntax/parameters.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { isCalled, isMutated, isWritten } from '../../support/syntax/usage.js';
import { globalPathOf, isReassigned, variableOf } from '../../support/syntax/variables.js';
import { directOperationsAt } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { holderIn, isCalledOnlyByName, namesakesOf } from '../preconditions/possible-callers.js';
import { isMainFile, mayOccurInOtherFile } from '../preconditions/unindexed-importers.js';
import { allNodesOf } from './references.js';

/** Every call of a function. Undefined if another file may call it, or it is used as a value. */
export function allCallsOf(context: FixContext, fn: FunctionNode): TSESTree.CallExpression[] | undefined {
  const { sourceCode } = context;
  // `service['publish']()` can call even a method that TypeScript knows as private.
  const references = 'key' in fn.parent ? undefined : referencesTo(sourceCode, fn);
  if (references?.every(isCalled)) return callsAround(references);

  // The function is exported or a method. Every mention of its name in this file must then be a call.
  if (!isCalledOnlyByName(sourceCode, fn) || readsOwnExports(sourceCode)) return undefined;
  // `producer.send(record)` does not mention a function that is named `send`.
  const mentions = namesakesOf(sourceCode, fn).filter((name) => !isClientMethod(context, name));
  return mentions.every(isCalled) && !mayBeCalledElsewhere(context, fn) ? callsAround(mentions) : undefined;
}

/**
 * Not every import can be resolved, so the function's name in another file counts as a call:
 *   const { publish } = require('@lib/publish'); // an alias that is registered at run time
 */
function mayBeCalledElsewhere({ isImported, location }: FixContext, fn: FunctionNode): boolean {
  const ownName = lastNameOf(holderIn(fn.parent) ?? fn.id ?? fn);
  // Other files know `export default async function () { … }` only by the name of its file.
  const name = ownName === undefined || ownName === 'exports' ? parse(location.file).name : ownName;
  const word = new RegExp(`(?<!\\w)${name.replaceAll(/\W/g, '.')}(?!\\w)`);
  return isImported() || isMainFile(location) || mayOccurInOtherFile(location, word);
}

const isClientMethod = (context: FixContext, { parent: member }: TSESTree.Node): boolean =>
  member?.type === T.MemberExpression &&
  isCalled(member) &&
  directOperationsAt(context, member.parent).size > 0;

const callsAround = (callees: readonly TSESTree.Node[]): TSESTree.CallExpression[] =>
  callees.flatMap(({ parent }) => (parent?.type === T.CallExpression ? parent : []));

/** Whether a file passes on its exports without naming them, as in `register(module.exports)`. */
const readsOwnExports = (source: Source): boolean =>
  allNodesOf(source)
    .filter((node) => lastNameOf(node) === 'exports' && globalPathOf(source, node) !== undefined)
    .filter((node) => node.parent?.type !== T.MemberExpression || node.parent.property !== node)
    .some((exports) => !isWritten(exports) && !isMutated(exports));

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
