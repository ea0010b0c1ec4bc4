/*
 * The analysis of a function does not show what other files do to its transaction. This looks for the calls
 * with which they could, in every file that imports connect with the linted one. Any of those may share the
 * producer.
 */
import { perProject } from '../../analysis/project/snapshot.js';
import { readSource } from '../../analysis/project/file-system.js';
import { isIndexed, workspaceImportersOf } from '../../analysis/project/package-index.js';
import { isOwnPath } from '../../analysis/project/resolution/packages.js';
import { importedFiles } from '../../analysis/project/source-files.js';
import { isRenamedAbort, isSendName, JAVA_ABORT, JAVA_BEGIN } from '../../clients/java-methods.js';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { calledMethod, lastNameOf, memberName } from '../../support/syntax/static-name.js';
import { isCalled, isWritten } from '../../support/syntax/usage.js';
import { childrenOf } from '../../support/syntax/walk.js';
import { reachableFrom } from '../../support/work-list.js';
import { OTHER_SHAPE, SAFE, SHARES_TRANSACTION, type Applicability } from '../applicability.js';
import { parsedFiles } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { statementListOf } from '../editing/statements.js';
import { allNodesOf } from './references.js';
import { receiverOf, type Retry } from './retry.js';

/** A file, and the project's files that a chain of imports connects with it, in either direction. */
const connectedFiles = perProject((file, root): readonly string[] => {
  const neighboursOf = (one: string): string[] => [
    ...importedFiles(one, root).filter((imported) => isOwnPath(imported, root)),
    ...workspaceImportersOf(one, root),
  ];
  return [...reachableFrom([file], neighboursOf)];
});

const MAY_USE_PRODUCER = /(?:begin|abort)Transaction|\.\s*(?:abort|rollback|cancel|send)/;

/** The tier of a restart, as far as the project's other code decides it. */
export function safetyForOtherCode(context: FixContext, { producer }: Retry): Applicability {
  const { analysis, parse, sourceCode } = context;
  const { file, root } = context.location;
  const others = (isIndexed(file, root) ? connectedFiles(file, root) : [])
    .filter((other) => other !== file && MAY_USE_PRODUCER.test(readSource(other) ?? ''))
    .map(parsedFiles(analysis, parse));
  const lacksAbort = (source: Source): boolean =>
    definesWrapperWithoutAbort(source) || callsRenamedAbort(source, lastNameOf(producer) ?? '');
  if ([sourceCode, ...others].some((source) => source && lacksAbort(source))) return OTHER_SHAPE;
  // An importer can call this file's own helper, such as an exported `rollBack()`.
  const exportsStrayCall =
    workspaceImportersOf(file, root).length > 0 &&
    !strayCallsIn(sourceCode).every((call) => isInPrivateHelper(sourceCode, call));
  const isAlone = others.every((source) => source && strayCallsIn(source).length === 0);
  return isIndexed(file, root) && isAlone && !exportsStrayCall ? SAFE : SHARES_TRANSACTION;
}

/** The nodes that give a value another name: `import { a as b }`, `const b = a`, `this.b = a`, `{ b: a }`. */
const RENAMING = /^(?:ImportSpecifier|VariableDeclarator|Assignment|Property)/;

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

/** The producer can reach a file under any name, so every other receiver of `send` may be it. */
const NO_PRODUCER = /^(?:res|response|reply|process)(?:\.(?:status|code)\(\w+\))?$/;

/** The sends and aborts that can run although their function has not begun a transaction. */
function strayCallsIn(source: Source): TSESTree.Node[] {
  const nodes = allNodesOf(source);
  const passed = nodes.flatMap((node) => ('arguments' in node ? node.arguments.map(lastNameOf) : []));
  return nodes.filter((method) => {
    if (method.type !== T.MemberExpression || isWritten(method)) return false;
    const name = memberName(method) ?? '';
    // After `publish(client)`, a call of `client.rollback()` suggests that it lacks Java's abort.
    if (isRenamedAbort(name)) return passed.includes(lastNameOf(method.object) ?? '');
    const isSend = isSendName(name) && !NO_PRODUCER.test(source.getText(method.object));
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
  const [own, other] = [begin, call].map(receiverOf).map(lastNameOf);
  const isInBlock = statement?.type === T.ExpressionStatement && statementListOf(statement) !== undefined;
  return isInBlock && contains(statement.parent, call) && own === other;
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
 * In JavaScript, nothing else shows that a wrapper calls its abort `rollback()`. The wrapper may be a class,
 * an object or a module, so any use of a name counts as its definition, except for reading a property.
 */
function definesWrapperWithoutAbort(source: Source): boolean {
  // A method belongs to its class, object or interface, and any other definition to the module.
  const ownersOf = (name: string): TSESTree.Node[] =>
    allNodesOf(source).flatMap((node) => {
      if (node.type !== T.Identifier || node.name !== name) return [];
      const { parent } = node;
      if (parent.type === T.MemberExpression && !isWritten(parent)) return [];
      return 'key' in parent && parent.parent.type !== T.ObjectPattern ? parent.parent : source.ast;
    });
  return ownersOf(JAVA_BEGIN).some(
    (owner) => ownersOf('send').includes(owner) && !ownersOf(JAVA_ABORT).includes(owner),
  );
}
