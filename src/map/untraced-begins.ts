/*
 * Finds the calls that look like the begin of a Kafka transaction but that the analysis did not recognise as one, so that an empty result
 * is not mistaken for a clean one. Databases spell their transactions alike, so some sign of Kafka is required.
 */
import type { Analysis } from '../analysis/result.js';
import { enclosingFunction } from '../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../syntax/estree.js';
import { importedFrom } from '../syntax/imported-from.js';
import { isFunction } from '../syntax/node-kinds.js';
import { calledMethod, lastNameOf } from '../syntax/static-name.js';
import { unwrapped } from '../syntax/unwrapped.js';
import { assigneeOf } from '../syntax/usage.js';
import { walk } from '../syntax/walk.js';

export interface UntracedBegin {
  readonly call: TSESTree.CallExpression;
  /** The import from which its receiver derives, if the file shows one. */
  readonly specifier: string | undefined;
}

const BEGINS: readonly string[] = ['transaction', 'beginTransaction'];
const SENDS: readonly string[] = ['send', 'sendBatch', 'sendOffsets', 'sendOffsetsToTransaction', 'produce'];
const ONLY_DATABASES: readonly string[] = ['rollback', 'rollbackTransaction', 'query'];
const KAFKA = /kafka/i;
const PRODUCER_NAME = /(?:producer|kafka(?:client|service)?)\d*$/i;

/** The name of a variable or a member, or of the function that gives a value. */
function nameOf(expression: TSESTree.Node): string {
  const node = unwrapped(expression);
  if (node.type === T.AwaitExpression) return nameOf(node.argument);
  return node.type === T.CallExpression ? nameOf(node.callee) : (lastNameOf(node) ?? '');
}

/** The methods that the function around a begin calls on its receiver, on its result, or on the parameter of its callback. */
function methodsAround(source: Source, call: TSESTree.CallExpression, receiver: TSESTree.Node): string[] {
  const parameters = call.arguments.flatMap((one) => (isFunction(one) ? one.params.slice(0, 1) : []));
  const textOf = (node: TSESTree.Node): string =>
    node.type === T.Identifier ? node.name : source.getText(unwrapped(node));
  const holders = [receiver, assigneeOf(call) ?? receiver, ...parameters].map(textOf);
  const methods: string[] = [];
  walk(enclosingFunction(call) ?? source.ast, source.visitorKeys, (node) => {
    const method = calledMethod(node);
    if (method && holders.includes(textOf(method.receiver))) methods.push(method.name);
  });
  return methods;
}

export const mayHaveUntracedBegin = (text: string, isKafkaProject: boolean): boolean =>
  /\.\s*(?:transaction|beginTransaction)\b/.test(text) &&
  (KAFKA.test(text) || (isKafkaProject && /producer|\.\s*(?:send|produce)/i.test(text)));

/** `analysis` is undefined for a file in which nothing suggested a transaction. */
export function untracedBegins(
  source: Source,
  analysis: Analysis | undefined,
  isKafkaProject: boolean,
): UntracedBegin[] {
  if (!mayHaveUntracedBegin(source.text, isKafkaProject)) return [];
  const found: UntracedBegin[] = [];
  walk(source.ast, source.visitorKeys, (call) => {
    const method = calledMethod(call);
    if (call.type !== T.CallExpression || !method || !BEGINS.includes(method.name)) return;
    const callees = analysis?.calleesAt(call) ?? [];
    if (
      analysis?.operationsAt(call).size ||
      callees.some(({ kind }) => kind === 'function' || kind === 'client')
    )
      return;
    const specifier = importedFrom(source, method.receiver);
    const methods = methodsAround(source, call, method.receiver);
    // A client's `transaction()` takes no arguments. A database's takes its work as a callback, and so may a wrapper's.
    const hasWork = method.name === 'transaction' && call.arguments.length > 0;
    const isNamedSo =
      /^[^.].*kafka|^kafka/i.test(specifier ?? '') ||
      (!hasWork && PRODUCER_NAME.test(nameOf(method.receiver)));
    const isDatabase = methods.some((name) => ONLY_DATABASES.includes(name));
    if (!isDatabase && (isNamedSo || methods.some((name) => SENDS.includes(name))))
      found.push({ call, specifier });
  });
  return found;
}
