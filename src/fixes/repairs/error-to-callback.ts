/*
 * Passes on the error that an error-first callback drops:
 *
 *     producer.commitTransaction((error) => {
 *       if (error) console.error(error);
 *       done(null); // becomes done(error)
 *     });
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isAbsentValue, isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { DELIBERATE, SAFE } from '../applicability.ts';
import { isPromiseCall } from '../calls.ts';
import type { FixContext, Source, Unnamed } from '../candidate.ts';
import { inserted, replaced } from '../editing/change.ts';
import { lastExpression } from '../editing/statements.ts';
import { explainsSwallowing } from '../preconditions/prose.ts';

export function errorToCallback({ sourceCode, target }: FixContext, fn: FunctionNode): Unnamed[] {
  const [error] = parametersOf(fn);
  const call = lastExpression(fn);
  // `resolve(error)` would report a success.
  if (error?.type !== T.Identifier || call?.type !== T.CallExpression || isPromiseCall(sourceCode, call)) {
    return [];
  }
  // The callback of an enclosing function is its last parameter.
  const [definition] = variableOf(sourceCode, call.callee)?.defs ?? [];
  if (!definition || !isFunction(definition.node) || definition.node.params.at(-1) !== definition.name) {
    return [];
  }
  const [first] = call.arguments;
  if (first && !isAbsentValue(first)) return []; // it passes an error or a result already
  if (target.isTyped && !acceptsError(sourceCode, definition.name.typeAnnotation?.typeAnnotation)) return [];
  // After a success the client passes `null`, and the callback must get what it got before.
  const argument = first?.type === T.Literal ? error.name : `${error.name} || undefined`;
  const edit = first ? replaced(first.range, argument) : inserted(call.range[1] - 1, argument);
  const applicability = explainsSwallowing(sourceCode, fn) ? DELIBERATE : SAFE;
  return [{ change: [edit], applicability, data: { name: error.name } }];
}

/**
 * Whether the declared type of a callback takes any error first. A parameter of type `Error` does not,
 * because node-rdkafka's error type has no `name`.
 */
function acceptsError(source: Source, declared: TSESTree.TypeNode | undefined): boolean {
  const alias =
    declared?.type === T.TSTypeReference ? variableOf(source, declared.typeName)?.defs[0]?.node : undefined;
  const type = alias?.type === T.TSTypeAliasDeclaration ? alias.typeAnnotation : declared;
  if (type?.type !== T.TSFunctionType) return !type || type.type === T.TSAnyKeyword;
  return type.params
    .slice(0, 1)
    .flatMap((first) => nodesIn(source, first))
    .some((node) => /^(?:any|unknown|LibrdKafkaError)$/.test(source.getText(node)));
}
