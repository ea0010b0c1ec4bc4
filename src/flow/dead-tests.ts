import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { shapeOf } from '../model/api.js';
import { someNode } from '../model/bindings.js';
import type { Origins } from '../model/origins.js';
import {
  enclosingFunction,
  isFunction,
  type FunctionNode,
  memberName,
  isComparison,
  wrapped,
} from '../model/syntax.js';
import { isStandardName } from './comparisons.js';
import { isForeignType } from './error-tests.js';
import { speaksOfKafka } from './errors.js';
import type { Interpreter, TestRecord } from './interpreter.js';
import { feedsRecorder } from './unseen-calls.js';

/**
 * Whether a test asks once more that a flag is not set which errors of the operation can have, and none of those that come here has:
 * `error.isRetriable && !error.isFatal`. What it guards runs.
 */
function isSpareGuard({ node, property, sources }: TestRecord): boolean {
  if (node.parent?.type !== T.UnaryExpression || node.parent.operator !== '!') return false;
  return [...sources].some(({ table }) =>
    table?.variants.some(({ layers }) => layers.some(({ fields }) => fields[property] === true)),
  );
}

/** Whether a field is read for its value, with something in reserve, `error.statusCode || 500`, or for the log: no handling depends on it. */
function isOnlyRead(it: Interpreter, { node, property, spelling }: TestRecord): boolean {
  if (spelling !== property) return false;
  if (feedsRecorder(it, node)) return true;
  let whole = wrapped(node);
  for (let { parent } = whole; parent?.type === T.LogicalExpression; { parent } = whole) {
    if ([parent.left, parent.right].some(isComparison)) return false;
    whole = parent;
  }
  const isAsked =
    whole.parent?.type === T.UnaryExpression ||
    it.origins.index.conditions.some((test) => test === whole || test === node);
  return whole.type === T.LogicalExpression && !isAsked && !speaksOfKafka(property, spelling, false);
}

/** Error tests that were never true for any error that reached them, nor can be for one that has come from elsewhere. */
export function deadTests(it: Interpreter): void {
  for (const test of it.tests.values()) {
    if (test.everTrue || it.metByDefault.has(test.node)) continue;
    const isIncomplete =
      it.exhausted ||
      it.leftOut ||
      it.askedOfHolders.has(test.node) ||
      [...test.sources].some(({ id }) => it.gathered.has(id)) ||
      isSharedWithConsumer(it, test);
    if (isIncomplete && !isForeignName(test)) continue;
    const [source] = test.sources;
    if (!source?.table || isSpareGuard(test) || isOnlyRead(it, test)) continue;
    // An error that is not Kafka's may have what it asks for.
    if (
      (test.spelling !== 'Error' && isStandardName(test.spelling)) ||
      (isAskedOfOthers(it, test.node) && !isForProducer(it, test))
    )
      continue;
    it.findings.add({
      kind: 'dead-test',
      node: test.node,
      client: source.table.client,
      operation: source.table.operation,
      call: source.node,
      rows: new Set(),
      detail: '',
      quoted: {
        property: test.property,
        spelling: test.spelling,
        ...(test.missing ? { missing: 'true' } : {}),
      },
      error: undefined,
      related: undefined,
      handler: undefined,
    });
  }
}

/** Whether a test asks for an error of Kafka's protocol by a name that the client has for none, whatever the operation. */
const isForeignName = ({ property, spelling, sources }: TestRecord): boolean =>
  [...sources].every(({ table }) => table && isForeignType(table.client, property, spelling));

/** What a group's coordinator answers a consumer's heartbeat with. */
const OF_GROUP = /REBALANCE_IN_PROGRESS|UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|NOT_COORDINATOR_FOR_GROUP/;

/** Whether a test can be meant for the errors of a producer alone. */
const isForProducer = ({ origins }: Interpreter, { property, spelling, isConstant }: TestRecord): boolean =>
  speaksOfKafka(property, spelling, isConstant) &&
  !(OF_GROUP.test(spelling) && origins.index.names.has('heartbeat'));

/** Whether the error of something else than the client can come to a test. */
export function isAskedOfOthers(it: Interpreter, node: TSESTree.Node): boolean {
  const { askedOfUnseen, origins } = it;
  if (askedOfUnseen.has(node)) return true;
  if (catchesOwnWork(origins, enclosingFunction(node))) return true;
  const fn = askedBy(node);
  if (!fn || origins.callers.isNamedCallback(fn)) return false;
  return origins.callers.callsOf(fn)?.some((call) => isNeverExecuted(it, call)) ?? true;
}

/** Whether a function that was not entered stands around a node. */
function isNeverExecuted({ entered }: Interpreter, node: TSESTree.Node): boolean {
  for (let at = enclosingFunction(node); at; at = enclosingFunction(at)) if (!entered.has(at)) return true;
  return false;
}

/** Whether a test stands in a predicate that is also asked where a consumer has failed, whose errors are the same client's. */
function isSharedWithConsumer(it: Interpreter, { node, missing }: TestRecord): boolean {
  const fn = missing ? undefined : askedBy(node);
  const isOfConsumer = (call: TSESTree.Node): boolean => {
    const around = enclosingFunction(call);
    const code = around?.parent.type === T.CallExpression ? around.parent : around;
    return (
      code !== undefined &&
      someNode(code, it.sourceCode.visitorKeys, (at) => {
        const value = at.type === T.MemberExpression ? it.origins.valueOf(at.object) : undefined;
        return value?.kind === 'api' && shapeOf(value).kind === 'consumer';
      })
    );
  };
  return (
    (fn && it.origins.callers.callsOf(fn))?.some(
      (call) => isNeverExecuted(it, call) && isOfConsumer(call),
    ) === true
  );
}

/** The function of a name of its own that is given the error which a test asks: none where a handler asks what it has caught. */
function askedBy(node: TSESTree.Node): FunctionNode | undefined {
  for (let at = node.parent; at; at = at.parent) {
    if (at.type === T.CatchClause) return undefined;
    if (isFunction(at)) return at.parent.type === T.CallExpression ? undefined : at;
  }
  return undefined;
}

/** Whether a function takes the rejection of one of the file, `work().catch(...)`: what fails there beside the client comes to it, too. */
function catchesOwnWork(origins: Origins, handler: FunctionNode | undefined): boolean {
  const callee = handler?.parent.type === T.CallExpression ? handler.parent.callee : undefined;
  const work =
    callee?.type === T.MemberExpression && memberName(callee) === 'catch' ? callee.object : undefined;
  const called = work?.type === T.CallExpression ? origins.valueOf(work.callee) : undefined;
  return (
    called?.kind === 'function' &&
    someNode(
      called.node,
      origins.sourceCode.visitorKeys,
      (node) => node.type === T.CallExpression && origins.valueOf(node.callee).kind !== 'member',
    )
  );
}
