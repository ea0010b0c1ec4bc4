/*
 * Reads the JSDoc type of a producer, to tell whether it has an `abortTransaction()`. The type is not
 * resolved: its text must show the abort, as in `@param {{ abortTransaction(): Promise<void> }} producer`.
 */
import { BOUNDARIES, JAVA_ABORT } from '../../clients/java-methods.ts';
import { enclosingClass } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { isClass, isFunction } from '../../support/syntax/node-kinds.ts';
import { variableOf } from '../../support/syntax/variables.ts';
import { childrenOf } from '../../support/syntax/walk.ts';
import { reachableFrom } from '../../support/work-list.ts';
import { definitionOf, functionOf, parsedFiles, type Code } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { classFieldOf } from '../editing/fields.ts';
import { referencesLike } from './references.ts';

/** A JSDoc tag with a type that a producer can have, unlike `{string}`, `{Promise<void>}` or `{*}`. */
const JSDOC_TYPE =
  /@(?:arg|argument|extends|param|prop|property|returns?|this|type|typedef)\s*\{(?!\s*(?:(?:Promise<)?(?:string|number|boolean|void|unknown|any|Error)(?:\[\])?>?|\*)\s*\})/;
const RETURN_TYPE = /@returns?\s*\{/;
/** A `@typedef` with its `@property` tags. */
const TYPEDEF = /@typedef[^@]*(?:@prop[^@]*)*/g;
const TYPEDEF_NAME = /@typedef\s*(?:\{[^@]*\})?\s*([\w$]+)/g;

/** `abortTransaction(): …`, `abortTransaction: () => …` or `@property {() => …} abortTransaction`. */
const showsAbort = (comment: string): boolean =>
  new RegExp(`${JAVA_ABORT}(?:: *)?\\(\\)|\\{\\(\\) *=>.*\\} +${JAVA_ABORT}\\b`).test(comment);

/** The nodes that may give a value its type: its declaration, the value that it is given, and a factory. */
function originsOf({ source, node: start }: Code): Code[] {
  const next = (node: TSESTree.Node): (TSESTree.Node | undefined)[] => {
    if ('callee' in node) return [node.callee];
    if (node.type === T.ThisExpression) return [enclosingClass(node)];
    // A field may have its comment at its declaration, or at an assignment such as `this.producer = link`.
    if (node.type === T.MemberExpression) {
      const uses = referencesLike(source, node).map(({ parent }) => parent);
      return [node.object, classFieldOf(node), ...uses.filter((use) => use?.type === T.AssignmentExpression)];
    }

    const definitions = variableOf(source, node)?.defs ?? [];
    const parts = isFunction(node) || isClass(node) ? [] : childrenOf(node, source.visitorKeys);
    return [
      ...parts,
      ...definitions.map((definition) =>
        definition.node.type === T.VariableDeclarator ? definition.node : definition.name,
      ),
    ];
  };
  return Array.from(
    reachableFrom([start], (node) => next(node).flatMap((origin) => origin ?? [])),
    (node) => ({ source, node }),
  );
}

/** The comments before a node, up to those of its statement or class member. */
function commentsOf(source: Source, node: TSESTree.Node | undefined): string[] {
  if (!node || [T.Program, T.BlockStatement, T.ClassBody].includes(node.type)) return [];
  // The comment of a cast stands before its parenthesis.
  const start = source.getTokenBefore(node);
  const comments = [node, ...(start?.value === '(' ? [start] : [])].flatMap((at) =>
    source.getCommentsBefore(at),
  );
  return [...comments.map(({ value }) => value), ...commentsOf(source, node.parent)];
}

/** The comments on a node. For a parameter, without the tags of the other parameters and of the result. */
function commentsAbout({ source, node }: Code): string[] {
  const isParameter =
    node.type === T.Identifier && isFunction(node.parent) && node.parent.params.includes(node);
  const isAboutNode = (tag: string): boolean =>
    !isParameter || tag.includes(node.name) || !/^@(?:arg|param|return)/.test(tag);
  return commentsOf(source, node).map((comment) =>
    comment
      .split(/(?=@\w+\s)/) // before each tag
      .filter(isAboutNode)
      .join(''),
  );
}

/** Whether a node is a subclass, which may inherit fields, or the parameter in `run((producer) => …)`. */
const isTypedElsewhere = ({ node }: Code): boolean =>
  isClass(node)
    ? node.superClass !== null
    : !!node.parent && isFunction(node.parent) && 'callee' in node.parent.parent;

const commentsIn = (sources: readonly Source[]): string[] =>
  [...new Set(sources)].flatMap((source) => source.getAllComments().map(({ value }) => value));

/**
 * The file that may give a call's result its type. A function without `@returns`, such as `getProducer()`,
 * has the type of whatever it returns.
 */
function fileBehindCall(context: FixContext, { source, node }: Code): Source | undefined {
  if (node.type !== T.CallExpression) return undefined;
  const callee = functionOf(context, { source, node: node.callee });
  if (callee) {
    const declaresResult = commentsOf(callee.source, callee.node).some((text) => RETURN_TYPE.test(text));
    return declaresResult ? undefined : callee.source;
  }

  // Of `kafka.getProducer()`, only the file is known. The analysis resolves only the linted file's imports.
  const specifier = source === context.sourceCode ? importedFrom(source, node.callee) : undefined;
  const file = specifier && context.analysis.fileOf(specifier);
  return file ? parsedFiles(context.analysis, context.parse)(file) : undefined;
}

/**
 * Whether the comments that may give a producer its type allow an abort. They do if they have no type.
 * Otherwise one of them, or a `@typedef` that they name, must describe a producer, and each that does must
 * show the abort.
 *
 * @param all - The comments in which a `@typedef` is looked up.
 */
function commentsAllowAbort(possible: readonly string[], all: readonly string[]): boolean {
  const typedefsNamedIn = (text: string): string[] =>
    all.filter((comment) => [...comment.matchAll(TYPEDEF_NAME)].some(([, name = '']) => text.includes(name)));
  const types = possible.filter((text) => JSDOC_TYPE.test(text.replace(TYPEDEF, '')));
  const ofProducers = [...reachableFrom(types, typedefsNamedIn)].filter((text) =>
    BOUNDARIES.some((name) => text.includes(name)),
  );
  return types.length === 0 || (ofProducers.length > 0 && ofProducers.every(showsAbort));
}

export function jsDocAllowsAbort(context: FixContext, producer: TSESTree.Node): boolean {
  const local = originsOf({ source: context.sourceCode, node: producer });
  const imported = local
    .map((code) => definitionOf(context, code))
    .filter(({ source }) => source !== context.sourceCode);
  const origins = [...local, ...imported.flatMap(originsOf)];

  const comments = commentsIn(origins.map(({ source }) => source));
  if (!commentsAllowAbort(origins.flatMap(commentsAbout), comments)) return false;
  // If the producer's own comments need not have its type, any comment in these files may.
  if (origins.some(isTypedElsewhere) && !commentsAllowAbort(comments, comments)) return false;

  // The files behind calls come last, so that their types can only withhold the fix, and never vouch for it.
  const behindCalls = origins.flatMap((code) => fileBehindCall(context, code) ?? []);
  if (behindCalls.length === 0) return true;
  const withCallees = [...comments, ...commentsIn(behindCalls)];
  return commentsAllowAbort(withCallees, withCallees);
}
