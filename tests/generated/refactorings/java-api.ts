/* Rewrites that must keep the reports of code with the Java client's API, or that lead to such code. */
import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { calledMethod, lastNameOf } from '../../../src/support/syntax/static-name.ts';
import type { Refactoring } from './rewriter.ts';

/** What a program may use of kafkajs that has no counterpart in the port. */
const UNPORTED =
  /KafkaJS|\.retriable|\.type\b|isActive|sendOffsets|\.consumer\(|eachMessage|eachBatch|\.events\.|@nestjs\/microservices|beginTransaction|(?<!await [\w.#!]+)\.transaction\(\)/;

export const canBePorted = (text: string): boolean =>
  /['"]kafkajs['"]/.test(text) && text.includes('.transaction()') && !UNPORTED.test(text);

const JAVA_NAMES = new Map([
  ['connect', 'initTransactions'],
  ['sendBatch', 'send'],
  ['commit', 'commitTransaction'],
  ['abort', 'abortTransaction'],
  ['disconnect', 'close'],
]);

/** The receivers that have methods of those names, and are neither a producer nor its transaction. */
const OTHER_RECEIVERS = /db|pool|client|admin|redis|mongo|prisma|controller|process|publisher|service|bus/i;

function javaNameOf(method: string, receiver: TSESTree.Node): string | undefined {
  if (OTHER_RECEIVERS.test(lastNameOf(receiver) ?? '')) return undefined;
  return JAVA_NAMES.get(method);
}

/**
 * Ports a kafkajs program. Its producer then comes from a class of a package, or from that package's factory.
 */
export const portedTo =
  (creation: 'class' | 'factory'): Refactoring =>
  (node, file) => {
    if (node.type === T.Literal && node.value === 'kafkajs') return "'@shop/bus'";
    if (node.type !== T.CallExpression || node.callee.type !== T.MemberExpression) return undefined;

    const { object, property } = node.callee;
    const method = calledMethod(node)?.name ?? '';
    if (method === 'transaction' && node.arguments.length === 0) {
      const producer = file.print(object);
      return `(await ${producer}.beginTransaction(), ${producer})`;
    }
    if (method === 'producer' && creation === 'class') {
      return `new KafkaProducer(${file.all(node.arguments, ', ')})`;
    }
    const javaName = javaNameOf(method, object);
    return javaName && file.within(node, property, javaName);
  };

/** The exceptions without a subclass, for which the two tests mean the same. */
const LEAF_CLASSES = ['TransactionAbortableException', 'ProducerFencedException'];

/** Turns `error instanceof ProducerFencedException` into a test of `error.name`, and the reverse. */
export const respellErrorTests: Refactoring = (node, file) => {
  if (node.type !== T.BinaryExpression) return undefined;
  const { left, operator, right } = node;
  if (operator === 'instanceof') {
    const name = lastNameOf(right) ?? '';
    return LEAF_CLASSES.includes(name) ? `((${file.print(left)}).name === '${name}')` : undefined;
  }

  const isTestOfName = left.type === T.MemberExpression && lastNameOf(left) === 'name';
  const name = LEAF_CLASSES.find((leaf) => right.type === T.Literal && right.value === leaf);
  if (!isTestOfName || !name || (operator !== '===' && operator !== '!==')) return undefined;
  return `${operator === '!==' ? '!' : ''}(${file.print(left.object)} instanceof ${name})`;
};

/**
 * Adds a function that calls an exported one a second time: with the same arguments if the first call has
 * returned false, and then with others.
 */
export const callTwice: Refactoring = (node, file) => {
  const fn = node.type === T.ExportNamedDeclaration ? node.declaration : undefined;
  if (fn?.type !== T.FunctionDeclaration || !fn.async || !fn.id) return undefined;

  const { name } = fn.id;
  const [first, second] = ['first', 'second'].map((list) =>
    fn.params.map((parameter, index) =>
      lastNameOf(parameter)?.includes('roducer') ? 'producer' : `${list}.value${index}`,
    ),
  );
  return `${file.within(node)}
export async function ${file.fresh('twice')}(producer, first, second) {
  if ((await ${name}(${first?.join() ?? ''})) === false) await ${name}(${first?.join() ?? ''});
  await ${name}(${second?.join() ?? ''});
}`;
};
