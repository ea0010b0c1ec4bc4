/*
 * Judges by spelling alone whether a call belongs to a Kafka transaction. Databases spell theirs alike, so
 * some sign of Kafka is required.
 */
import { looksLikeProducer } from '../../name-guesses/clients.ts';
import { DATABASE_METHODS, mentionsKafka } from '../../name-guesses/kafka.ts';
import { enclosingFunction } from '../../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../../../support/syntax/estree.ts';
import { importedFrom } from '../../../support/syntax/imported-from.ts';
import { isFunction } from '../../../support/syntax/node-kinds.ts';
import { calledMethod, lastNameOf } from '../../../support/syntax/static-name.ts';
import { unwrapped } from '../../../support/syntax/unwrapped.ts';
import { assigneeOf } from '../../../support/syntax/usage.ts';
import { walk } from '../../../support/syntax/walk.ts';

const BEGINS: readonly string[] = ['transaction', 'beginTransaction'];
const SENDS: readonly string[] = ['send', 'sendBatch', 'sendOffsets', 'sendOffsetsToTransaction', 'produce'];

/** The name of a variable or a member, or of the function that gives a value. */
export function spelledName(expression: TSESTree.Node): string {
  const node = unwrapped(expression);
  if (node.type === T.AwaitExpression) return spelledName(node.argument);
  return node.type === T.CallExpression ? spelledName(node.callee) : (lastNameOf(node) ?? '');
}

/**
 * The methods that the function around a begin calls on its receiver, on its result, or on the parameter of
 * its callback.
 */
function methodsAround(source: Source, call: TSESTree.CallExpression, receiver: TSESTree.Node): string[] {
  const parameters = call.arguments.flatMap((arg) => (isFunction(arg) ? arg.params.slice(0, 1) : []));
  const textOf = (node: TSESTree.Node): string =>
    node.type === T.Identifier ? node.name : source.getText(unwrapped(node));
  const assignee = assigneeOf(call);
  const holders = [receiver, ...(assignee ? [assignee] : []), ...parameters].map(textOf);
  const methods: string[] = [];
  walk(enclosingFunction(call) ?? source.ast, source.visitorKeys, (node) => {
    const method = calledMethod(node);
    if (method && holders.includes(textOf(method.receiver))) methods.push(method.name);
  });
  return methods;
}

export function looksLikeBegin(source: Source, call: TSESTree.CallExpression): boolean {
  const method = calledMethod(call);
  if (!method || !BEGINS.includes(method.name)) return false;
  const methods = methodsAround(source, call, method.receiver);
  if (methods.some((name) => DATABASE_METHODS.includes(name))) return false;
  if (methods.some((name) => SENDS.includes(name))) return true;

  const specifier = importedFrom(source, method.receiver);
  if (specifier !== undefined && !specifier.startsWith('.') && mentionsKafka(specifier)) return true;

  // A client's `transaction()` takes no arguments. A database's takes its work as a callback, and so may a
  // wrapper's.
  const hasWork = method.name === 'transaction' && call.arguments.length > 0;
  return !hasWork && looksLikeProducer(spelledName(method.receiver));
}

/**
 * Whether a member access may be a client's begin, without any further sign of Kafka: `source.transaction()`,
 * or `promisify(client.beginTransaction)`. A transaction that is rolled back or queried is a database's.
 */
export function mayBeBegin(source: Source, member: TSESTree.MemberExpression): boolean {
  const { parent } = member;
  const name = lastNameOf(member) ?? '';
  if (!BEGINS.includes(name)) return false;
  // The member is not called here. `transaction` is a common field name, so it needs `.bind` or `.call`.
  if (parent.type !== T.CallExpression || parent.callee !== member) {
    return name === 'beginTransaction' || /^(?:bind|call)$/.test(lastNameOf(parent) ?? '');
  }
  if (name === 'transaction' && parent.arguments.length > 0) return false;
  return !methodsAround(source, parent, member.object).some((method) => DATABASE_METHODS.includes(method));
}
