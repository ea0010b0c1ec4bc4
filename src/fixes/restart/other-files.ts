/*
 * The analysis of a function does not show what other files do to its transaction. This looks for the calls
 * with which they could, in every file that imports connect with the linted one. Any of those may share the
 * producer.
 */
import { perProject } from '../../analysis/project/epoch.js';
import { readSource } from '../../analysis/project/file-system.js';
import { isIndexed, workspaceImportersOf } from '../../analysis/project/package-index.js';
import { isOwnPath } from '../../analysis/project/resolution/packages.js';
import { importedFiles } from '../../analysis/project/source-files.js';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { calledMethod, lastNameOf, staticName } from '../../support/syntax/static-name.js';
import { reachableFrom } from '../../support/work-list.js';
import { parsedFiles } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { allNodesOf } from './references.js';
import { receiverOf, type Retry } from './retry.js';

const SENDS = ['send', 'sendOffsetsToTransaction'];

const connectedFiles = perProject((file, root): readonly string[] => {
  const neighboursOf = (one: string): string[] => [
    ...importedFiles(one, root).filter((imported) => isOwnPath(imported, root)),
    ...workspaceImportersOf(one, root),
  ];
  return [...reachableFrom([file], neighboursOf)].filter((other) => other !== file);
});

export function isSafeFromOtherFiles(
  { analysis, parse, location }: FixContext,
  { producer }: Retry,
): boolean {
  const { file, root } = location;
  const isProducer = (name: string): boolean => name === lastNameOf(producer) || /producer/i.test(name);
  const mayInterfere = (other: string): boolean => {
    const text = readSource(other) ?? '';
    const receivers = [...text.matchAll(/(?<![\w$])([\w$]+)!?\s*\??\.\s*send/g)].map(([, name = '']) => name);
    if (!receivers.some(isProducer) && !/(?:begin|abort)Transaction/.test(text)) return false;
    const source = parsedFiles(analysis, parse)(other);
    return (
      !source ||
      allNodesOf(source).some((node) => isStrayCall(source, node, isProducer) || isWrapperWithoutAbort(node))
    );
  };
  return isIndexed(file, root) && !connectedFiles(file, root).some(mayInterfere);
}

const keyOf = (node: TSESTree.Node | undefined): string | undefined =>
  node && 'key' in node && 'computed' in node ? staticName(node.key, node.computed) : undefined;

/** Whether a send or an abort can run although its function has not begun a transaction. */
function isStrayCall(source: Source, call: TSESTree.Node, isProducer: (name: string) => boolean): boolean {
  const name = calledMethod(call)?.name ?? '';
  const isSend = SENDS.includes(name) && isProducer(lastNameOf(receiverOf(call)) ?? '');
  if (!isSend && name !== 'abortTransaction') return false;
  // A wrapper's method passes on the call of the same name.
  if (keyOf(enclosingFunction(call)?.parent) === name) return false;
  return !allNodesOf(source).some(
    (begin) => calledMethod(begin)?.name === 'beginTransaction' && followsSuccess(source, call, begin),
  );
}

/** Whether a call comes after a begin in its function, and not in code that also runs if the begin fails. */
const followsSuccess = (source: Source, call: TSESTree.Node, begin: TSESTree.Node): boolean =>
  begin.range[1] <= call.range[0] &&
  contains(enclosingFunction(begin) ?? source.ast, call) &&
  source
    .getAncestors(begin)
    .every(
      (node) => node.type !== T.TryStatement || contains(node.block, call) || !contains(node.block, begin),
    );

/** In JavaScript, nothing else shows that a wrapper which is passed in calls its abort `rollback()`. */
function isWrapperWithoutAbort(node: TSESTree.Node): boolean {
  const members: readonly TSESTree.Node[] =
    node.type === T.ClassBody ? node.body : node.type === T.ObjectExpression ? node.properties : [];
  const names = members.map(keyOf);
  return names.includes('beginTransaction') && names.includes('send') && !names.includes('abortTransaction');
}
