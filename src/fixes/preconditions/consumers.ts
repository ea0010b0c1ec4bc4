/* Recognises the functions that a consumer calls with its records. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { referencesTo } from '../../support/syntax/function-references.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { calledMethod, staticName } from '../../support/syntax/static-name.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import type { Source } from '../candidate.ts';

/** For `handle.bind(this)`, the `bind` call. For any other reference to a function, the reference itself. */
export function withBind(reference: TSESTree.Node): TSESTree.Node {
  const use = wrapped(reference);
  const call = use.parent?.type === T.MemberExpression ? use.parent.parent : undefined;
  return call && calledMethod(call)?.name === 'bind' ? withBind(call) : use;
}

/** The consumers of kafkajs and of Confluent's client deliver a record again when these callbacks throw. */
export const isGivenToConsumer = ({ parent }: TSESTree.Node): boolean =>
  parent?.type === T.Property && /^each(Message|Batch)$/.test(staticName(parent.key, parent.computed) ?? '');

/** Whether a function is given to a consumer as `eachMessage` or `eachBatch`. */
export const isConsumerCallback = (source: Source, fn: TSESTree.Node | undefined): boolean =>
  fn !== undefined &&
  isFunction(fn) &&
  [fn, ...(referencesTo(source, fn) ?? [])].map(withBind).some(isGivenToConsumer);
