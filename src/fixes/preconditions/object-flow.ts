/*
 * Follows an object, such as a producer, through the variables, private fields and parameters of one file:
 *
 *   const orders = new KafkaProducer(settings); // its origin
 *   await publish(orders);
 *   async function publish(producer) { await producer.beginTransaction(); } // its only use
 */
import { enclosingClass } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { declaredFunction } from '../../support/syntax/function-references.ts';
import { isAbsentValue, isFunction, isPrivateMember } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { memberName } from '../../support/syntax/static-name.ts';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.ts';
import { isCalled } from '../../support/syntax/usage.ts';
import { isDeclaredAsExport, usesOf, variableOf } from '../../support/syntax/variables.ts';
import type { FixContext, Source } from '../candidate.ts';
import { classFieldOf } from '../editing/fields.ts';
import { allNodesOf, referencesLike } from '../restart/references.ts';
import { allArgumentsFor, hasFixedPositions } from './known-calls.ts';

export interface ObjectFlow {
  /**
   * Where the object comes from, without an `await`. A place that other files can read or write, such as an
   * import, an exported variable or a public field, is an origin itself.
   */
  readonly origins: readonly TSESTree.Node[];
  /** It may be the parameter of a function that this file never calls, and so come from anywhere. */
  readonly mayBeGiven: boolean;
  /** The expressions that read it, except to pass it to a function of this file or to one of its holders. */
  readonly uses: readonly TSESTree.Node[];
}

export function flowOf(context: FixContext, object: TSESTree.Node): ObjectFlow {
  const { sourceCode } = context;
  const origins: TSESTree.Node[] = [];
  const uses = new Set<TSESTree.Node>();
  const followed = new Set<TSESTree.Node>();
  const expressions = new Set([withoutAwait(object)]);
  let mayBeGiven = false;
  // The loop also visits the expressions that it adds.
  for (const expression of expressions) {
    const references = referencesOf(sourceCode, expression).map(wrapped);
    const values = initialValuesOf(context, expression);
    if (!values) origins.push(expression);
    mayBeGiven ||= values?.length === 0 && isParameter(sourceCode, expression);

    const assigned = references.flatMap((reference) => valueAssignedTo(reference) ?? []);
    for (const value of [...(values ?? []), ...assigned]) {
      followed.add(withoutAwait(value));
      if (!isAbsentValue(value)) expressions.add(withoutAwait(value));
    }
    for (const read of references.filter((reference) => !valueAssignedTo(reference))) {
      const parameter = parameterFor(sourceCode, read);
      if (parameter) expressions.add(parameter);
      else uses.add(read);
    }
  }
  // The `producer` of `this.producer = producer` was followed, so it hides nothing.
  return { origins, mayBeGiven, uses: [...uses].filter((use) => !followed.has(unwrapped(use))) };
}

const isParameter = (source: Source, name: TSESTree.Node): boolean =>
  variableOf(source, name)?.defs.some(({ node }) => isFunction(node)) === true;

function withoutAwait(expression: TSESTree.Node): TSESTree.Node {
  const node = unwrapped(expression);
  return node.type === T.AwaitExpression ? unwrapped(node.argument) : node;
}

/** The places that read or assign a variable or a field. */
function referencesOf(source: Source, holder: TSESTree.Node): TSESTree.Node[] {
  if (holder.type !== T.MemberExpression) return usesOf(source, holder);
  const members = allNodesOf(source).filter(
    // `other.#producer` may be the field of this object too, but `kafka.producer()` is not.
    (node) => node.type === T.MemberExpression && memberName(node) === memberName(holder) && !isCalled(node),
  );
  if (holder.property.type === T.PrivateIdentifier) return members;

  // `private` holds only at compile time, so `instrument(this)` passes the field on.
  const owners = referencesLike(source, holder.object).filter(
    (owner) =>
      enclosingClass(owner) === enclosingClass(holder) && wrapped(owner).parent?.type !== T.MemberExpression,
  );
  return [...members, ...owners];
}

/** What a variable, a private field or a parameter starts with. Undefined for any other expression. */
function initialValuesOf(context: FixContext, holder: TSESTree.Node): TSESTree.Node[] | undefined {
  const field = classFieldOf(holder);
  if (field?.type === T.PropertyDefinition) {
    // A decorator such as `@Inject()` gives the field a value.
    const { decorators = [] } = field as { readonly decorators?: readonly unknown[] };
    if (!isPrivateMember(field) || decorators.length > 0) return undefined;
    return field.value ? [field.value] : [];
  }

  const variable = variableOf(context.sourceCode, holder);
  if (variable?.defs.length !== 1 || isDeclaredAsExport(variable)) return undefined;
  const declarator = variable.defs[0]?.node;
  if (declarator?.type !== T.VariableDeclarator) return allArgumentsFor(context, holder);
  if (declarator.id.type !== T.Identifier) return undefined;
  if (declarator.init) return [declarator.init];
  // `let producer;` starts empty, unlike `for (const producer of pool)` or `declare const producer`.
  return declarator.parent.kind === 'let' && declarator.parent.parent.type !== T.ForOfStatement
    ? []
    : undefined;
}

/** The `value` of `producer = value;`, but not of `shared = producer = value;`, which passes it on. */
function valueAssignedTo(reference: TSESTree.Node): TSESTree.Node | undefined {
  const { parent } = reference;
  const isAssignment = parent?.type === T.AssignmentExpression && parent.left === reference;
  return isAssignment && parent.parent.type === T.ExpressionStatement ? parent.right : undefined;
}

/** The parameter that gets an argument, if the callee is a function of this file. */
function parameterFor(source: Source, argument: TSESTree.Node): TSESTree.Node | undefined {
  const { parent: call } = argument;
  if (call?.type !== T.CallExpression || !hasFixedPositions(call)) return undefined;
  const fn = declaredFunction(source, call.callee);
  return fn && parametersOf(fn)[call.arguments.findIndex((other) => other === argument)];
}
