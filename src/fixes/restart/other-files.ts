/*
 * The analysis of a function does not show what other files do to its transaction. This looks for the calls
 * with which they could, in every file that imports connect with the linted one. Any of those may share the
 * producer.
 */
import { looksLikeSend } from '../../analysis/name-guesses/senders.js';
import { perProject } from '../../analysis/project/snapshot.js';
import { readSource } from '../../analysis/project/file-system.js';
import { isIndexed, workspaceImportersOf } from '../../analysis/project/package-index.js';
import { isOwnPath } from '../../analysis/project/resolution/packages.js';
import { importedFiles } from '../../analysis/project/source-files.js';
import { isRenamedAbort, JAVA_ABORT, JAVA_BEGIN } from '../../clients/java-methods.js';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { calledMethod, lastNameOf, memberName, staticName } from '../../support/syntax/static-name.js';
import { isAwaited, isCalled, isWritten } from '../../support/syntax/usage.js';
import { childrenOf } from '../../support/syntax/walk.js';
import { reachableFrom } from '../../support/work-list.js';
import {
  DELAYS_SEND,
  OTHER_SHAPE,
  OWN_PRODUCER,
  SAFE,
  SHARES_TRANSACTION,
  type Applicability,
} from '../applicability.js';
import { definitionOf, parsedFiles } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { statementListOf } from '../editing/statements.js';
import { allNodesOf } from './references.js';
import { receiverOf, type Retry } from './retry.js';

/** A file, and the project's files that a chain of imports connects with it, in either direction. */
const connectedFiles = perProject((file, root): readonly string[] => {
  const neighboursOf = (path: string): string[] => [
    ...importedFiles(path, root).filter((imported) => isOwnPath(imported, root)),
    ...workspaceImportersOf(path, root),
  ];
  return [...reachableFrom([file], neighboursOf)];
});

/** A file whose text does not match is not parsed. The look-ahead takes `.produce`, but not `.producer`. */
const MAY_USE_PRODUCER = /(?:begin|abort)Transaction|\.\s*(?:abort|rollback|cancel|send|produce(?!r))/;

/** The tier of a restart, as far as the project's other code decides it. */
export function safetyForOtherCode(context: FixContext, { producer, begin }: Retry): Applicability {
  const { analysis, parse, sourceCode } = context;
  const { file, root } = context.location;
  const others = (isIndexed(file, root) ? connectedFiles(file, root) : [])
    .filter((other) => other !== file && MAY_USE_PRODUCER.test(readSource(other) ?? ''))
    .map(parsedFiles(analysis, parse));
  const sources = [sourceCode, ...others].filter((source) => source !== undefined);
  if (sources.some((source) => callsRenamedAbort(source, lastNameOf(producer) ?? ''))) return OTHER_SHAPE;

  // In `const producer = { … }`, the project implements the producer itself.
  const isLiteral =
    definitionOf(context, { source: sourceCode, node: producer }).node.type === T.ObjectExpression;
  if (isLiteral || sources.some(implementsBegin)) return OWN_PRODUCER;

  // An importer can call this file's own helper, such as an exported `rollBack()`.
  const exportsStrayCall =
    workspaceImportersOf(file, root).length > 0 &&
    !strayCallsIn(sourceCode).every((call) => isInPrivateHelper(sourceCode, call));
  // A file that cannot be parsed may have any call.
  const isAlone = others.every((source) => source && strayCallsIn(source).length === 0);
  // Without an index of its package, the other files were not searched.
  if (!isIndexed(file, root) || !isAlone || exportsStrayCall) return SHARES_TRANSACTION;
  // An added `await` delays the send past a caller's next step, as in `publish(buffer); buffer.length = 0`.
  return isAwaited(begin) ? SAFE : DELAYS_SEND;
}

/** The nodes that give a value another name: `import { a as b }`, `const b = a`, `this.b = a`, `{ b: a }`. */
const RENAMING = /^(?:ImportSpecifier|VariableDeclarator|Assignment|Property)/;

/** Whether a file has a call such as `producer.rollback()`, also under another name for the producer. */
function callsRenamedAbort(source: Source, producer: string): boolean {
  const aliases = allNodesOf(source)
    .filter((node) => RENAMING.test(node.type))
    .map((node) => childrenOf(node, source.visitorKeys).map(lastNameOf))
    .flatMap((names) => (names.includes(producer) ? names : []));
  const isProducer = (name = ''): boolean => [producer, ...aliases].includes(name) || /producer/i.test(name);
  return allNodesOf(source).some(
    (call) => isRenamedAbort(calledMethod(call)?.name ?? '') && isProducer(lastNameOf(receiverOf(call))),
  );
}

/** The sends and aborts that can run although their function has not begun a transaction. */
function strayCallsIn(source: Source): TSESTree.Node[] {
  const nodes = allNodesOf(source);
  const argumentNames = nodes.flatMap((node) => ('arguments' in node ? node.arguments.map(lastNameOf) : []));
  return nodes.filter((method) => {
    if (method.type !== T.MemberExpression || isWritten(method)) return false;
    const name = memberName(method) ?? '';
    // `client.rollback()` counts if `client` may be a producer: it is passed to a call, or follows a begin.
    if (isRenamedAbort(name)) {
      return (
        argumentNames.includes(lastNameOf(method.object) ?? '') || beginsBefore(source, method).length > 0
      );
    }

    const isSend = looksLikeSend(source.getText(method.object), name);
    if (!isSend && name !== JAVA_ABORT) return false;
    return !beginsBefore(source, method).some((begin) => alwaysPrecedes(begin, method.parent));
  });
}

/** The begins that come before a node in one of the functions around it. */
const beginsBefore = (source: Source, node: TSESTree.Node): TSESTree.Node[] =>
  allNodesOf(source).filter(
    (begin) =>
      calledMethod(begin)?.name === JAVA_BEGIN &&
      begin.range[1] <= node.range[0] &&
      contains(enclosingFunction(begin) ?? source.ast, node),
  );

/** Whether a begin has succeeded whenever a call runs. One under an `if` or in a `try` may not have. */
function alwaysPrecedes(begin: TSESTree.Node, call: TSESTree.Node): boolean {
  const statement = begin.parent?.type === T.AwaitExpression ? begin.parent.parent : begin.parent;
  const isInBlock = statement?.type === T.ExpressionStatement && statementListOf(statement) !== undefined;
  const hasSameReceiver = lastNameOf(receiverOf(begin)) === lastNameOf(receiverOf(call));
  return isInBlock && contains(statement.parent, call) && hasSameReceiver;
}

/**
 * Whether a call is in a top-level function, such as `tryAbort()`, that is not exported and is called only
 * after a begin. The analysis has then seen each of its calls.
 */
function isInPrivateHelper(source: Source, call: TSESTree.Node): boolean {
  const fn = enclosingFunction(call);
  if (fn?.type !== T.FunctionDeclaration || fn.parent.type !== T.Program) return false;
  const [variable] = source.getDeclaredVariables(fn);
  return (variable?.references ?? []).every(
    ({ identifier }) => isCalled(identifier) && beginsBefore(source, identifier).length > 0,
  );
}

/**
 * Whether a file defines `beginTransaction`, or has that name as a string, as in a list of methods to wrap.
 * Such a wrapper has the Java client's names, but its abort may be missing, take an argument or disconnect.
 */
const implementsBegin = (source: Source): boolean =>
  allNodesOf(source).some((node) => {
    const { parent } = node;
    if (!parent || staticName(node, false) !== JAVA_BEGIN) return false;
    if (parent.type === T.MemberExpression) return isWritten(parent);
    // The members of a type or of a `declare class` only describe a producer.
    const isDeclared = source
      .getAncestors(node)
      .some((ancestor) => 'declare' in ancestor && ancestor.declare);
    return !isDeclared && !parent.type.startsWith('TS') && parent.parent?.type !== T.ObjectPattern;
  });
