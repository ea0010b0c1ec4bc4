/*
 * Whether no unknown code has received or configured a producer. Such code can make a call throw errors that
 * the client does not have:
 *
 *   withDeadline({ producer, ms: 30 });
 *   kafka.producer({ transactionalId, ...options }); // may have a partitioner that throws
 */
import { isClientPackage } from '../../clients/packages.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { declaredFunction } from '../../support/syntax/function-references.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { hasType, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.ts';
import { isMutated } from '../../support/syntax/usage.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import type { FixContext, Source } from '../candidate.ts';
import { baseOf } from '../restart/references.ts';
import { isKnownSetting } from './known-settings.ts';
import { flowOf } from './object-flow.ts';

/** Whether this file gives an object to unknown code, or replaces one of its members. */
export const isLentOrPatched = (context: FixContext, object: TSESTree.Node): boolean =>
  !flowOf(context, object).uses.every(keepsObject);

/**
 * Whether this file creates an object of a client, and keeps it to itself. The same must hold for the objects
 * that it comes from: the producer of a transaction, and the `Kafka` of a producer.
 */
export function isUntouched(
  context: FixContext,
  object: TSESTree.Node,
  visited: readonly TSESTree.Node[] = [],
): boolean {
  if (visited.includes(object)) return false;
  const { sourceCode } = context;
  const { origins, mayBeGiven, uses } = flowOf(context, object);

  function isKnownOrigin(origin: TSESTree.Node): boolean {
    if (origin.type !== T.CallExpression && origin.type !== T.NewExpression) return false;
    const factory = declaredFunction(sourceCode, origin.callee);
    const source = factory ? onlyResultOf(factory) : calledMethod(origin)?.receiver;
    // Only the producer's settings count, unlike the arguments of `new Kafka(config)` or of a factory.
    const settings = factory || lastNameOf(origin.callee) === 'Kafka' ? [] : origin.arguments;
    if (!settings.every((setting) => isKnownSetting(sourceCode, setting))) return false;
    if (source) return isUntouched(context, source, [...visited, object]);
    const isOfClient = isClientPackage(importedFrom(sourceCode, origin.callee) ?? '');
    return origin.type === T.NewExpression && isOfClient && !mayPatchClass(sourceCode, origin.callee);
  }
  return origins.length > 0 && !mayBeGiven && origins.every(isKnownOrigin) && uses.every(keepsObject);
}

/** Whether a file has `instrument(Kafka)`, or an `import 'tracer/register'` that may do the same. */
function mayPatchClass(source: Source, constructor: TSESTree.Node): boolean {
  const isPassed = ({ parent }: TSESTree.Node): boolean =>
    !hasType(parent, [T.NewExpression, T.MemberExpression, T.TSTypeReference, T.TSQualifiedName]);
  return usesOf(source, baseOf(constructor)).some(isPassed) || source.ast.body.some(loadsForEffect);
}

function loadsForEffect(statement: TSESTree.Node): boolean {
  if (statement.type === T.ImportDeclaration) return statement.specifiers.length === 0;
  const call = statement.type === T.ExpressionStatement ? statement.expression : undefined;
  return call?.type === T.CallExpression && lastNameOf(call.callee) === 'require';
}

/** Whether an object is imported, or is created with settings that may hold code. */
export const isConfiguredElsewhere = (context: FixContext, object: TSESTree.Node): boolean =>
  flowOf(context, object).origins.some((origin) =>
    'arguments' in origin
      ? !origin.arguments.every((setting) => isKnownSetting(context.sourceCode, setting))
      : importedFrom(context.sourceCode, origin) !== undefined,
  );

/** The result of a function that only returns, such as `() => kafka.producer(settings)`. */
function onlyResultOf({ body }: FunctionNode): TSESTree.Node | undefined {
  if (body.type !== T.BlockStatement) return body;
  const [first] = body.body;
  return first?.type === T.ReturnStatement ? (first.argument ?? undefined) : undefined;
}

/** Whether a use only reads a member of an object, tests it, or binds a method to it. */
function keepsObject(use: TSESTree.Node): boolean {
  const { parent } = use;
  if (parent?.type === T.MemberExpression) return !isMutated(use);
  // `promisify(producer.abortTransaction.bind(producer))`
  if (parent?.type === T.CallExpression) return calledMethod(parent)?.name === 'bind';
  // `tx && tx.isActive()`, unlike `given ?? producer`
  if (parent?.type === T.LogicalExpression) return parent.operator === '&&' && parent.left === use;
  return hasType(parent, [T.IfStatement, T.UnaryExpression, T.BinaryExpression]);
}
