/*
 * Finds the calls that look like the begin of a Kafka transaction but that the analysis did not recognise as one, so that an empty map is
 * not mistaken for a clean one. Databases spell their transactions alike, so some sign of Kafka is required.
 */
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../syntax/estree.js';
import type { Analysis } from '../analysis/result.js';
import { SETTINGS_KEY } from '../settings.js';
import { enclosingFunction } from '../syntax/enclosing.js';
import { calledMethod } from '../syntax/static-name.js';
import { unwrapped } from '../syntax/unwrapped.js';
import { assigneeOf } from '../syntax/usage.js';
import { variableOf } from '../syntax/variables.js';
import { walk } from '../syntax/walk.js';
import type { UnresolvedCall } from './handling-map.js';
import { placeOf, shortCode } from './places.js';

const BEGINS: readonly string[] = ['transaction', 'beginTransaction'];
const SENDS: readonly string[] = ['send', 'sendBatch', 'sendOffsets', 'sendOffsetsToTransaction', 'produce'];
const KAFKA = /kafka/i;

/** The specifier of the import that an expression derives from, through members, calls and initialisers. */
function importedFrom(source: Source, expression: TSESTree.Node): string | undefined {
  const queue = new Set([unwrapped(expression)]);
  // A set's iterator also visits what is added meanwhile.
  for (const node of queue) {
    if (node.type === T.CallExpression && node.callee.type === T.Identifier && node.callee.name === 'require')
      return node.arguments[0]?.type === T.Literal ? String(node.arguments[0].value) : undefined;
    const definition = variableOf(source, node)?.defs[0];
    if (definition?.parent?.type === T.ImportDeclaration) return definition.parent.source.value;
    if (definition?.node.type === T.VariableDeclarator && definition.node.init)
      queue.add(unwrapped(definition.node.init));
    else if (node.type === T.MemberExpression) queue.add(unwrapped(node.object));
    else if (node.type === T.CallExpression || node.type === T.NewExpression)
      queue.add(unwrapped(node.callee));
    else if (node.type === T.AwaitExpression) queue.add(unwrapped(node.argument));
  }
  return undefined;
}

/** The source text of each receiver of a send. */
function sendersIn(source: Source, scope: TSESTree.Node): Set<string> {
  const senders = new Set<string>();
  walk(scope, source.visitorKeys, (node) => {
    const method = calledMethod(node);
    if (method && SENDS.includes(method.name)) senders.add(source.getText(method.receiver));
  });
  return senders;
}

/** Whether the function around a call sends on its receiver, or on the variable that takes its result. */
function isSentOn(source: Source, call: TSESTree.Node, receiver: TSESTree.Node): boolean {
  const target = assigneeOf(call) ?? receiver;
  const senders = sendersIn(source, enclosingFunction(call) ?? source.ast);
  return [receiver, target].some((node) =>
    senders.has(node.type === T.Identifier ? node.name : source.getText(node)),
  );
}

function describe(source: Source, call: TSESTree.Node, specifier: string | undefined): UnresolvedCall {
  const code = shortCode(source.getText(call));
  const settings = `settings['${SETTINGS_KEY}']`;
  const remedy =
    specifier === undefined
      ? `annotate it with the client's type, or turn on \`${settings}.types\``
      : `describe '${specifier}' in \`${settings}.modules\``;
  return {
    place: placeOf(call),
    code,
    setting: specifier === undefined ? 'types' : 'modules',
    message: `\`${code}\` was not analysed: its receiver could not be traced to a Kafka client. If it is a producer, ${remedy}.`,
  };
}

/** `analysis` is undefined for a file in which nothing suggested a transaction. */
export function unresolvedCalls(
  source: Source,
  analysis: Analysis | undefined,
  isKafkaProject: boolean,
): UnresolvedCall[] {
  const { text, ast, visitorKeys } = source;
  const mentionsKafka = KAFKA.test(text);
  if (!(mentionsKafka || isKafkaProject) || !BEGINS.some((name) => text.includes(name))) return [];
  const found: UnresolvedCall[] = [];
  walk(ast, visitorKeys, (call) => {
    const method = calledMethod(call);
    if (call.type !== T.CallExpression || !method || !BEGINS.includes(method.name)) return;
    const callees = analysis?.calleesAt(call) ?? [];
    if (
      analysis?.operationsAt(call).size ||
      callees.some(({ kind }) => kind === 'function' || kind === 'client')
    )
      return;
    const specifier = importedFrom(source, method.receiver);
    // A client's `transaction()` takes no arguments. A database's takes its work as a callback, and so may a wrapper's.
    const hasWork = method.name === 'transaction' && call.arguments.length > 0;
    const isPlausible =
      KAFKA.test(specifier ?? '') ||
      (hasWork
        ? sendersIn(source, call).size > 0
        : /kafka|producer/i.test(source.getText(method.receiver)) || isSentOn(source, call, method.receiver));
    if (isPlausible) found.push(describe(source, call, specifier));
  });
  return found;
}
