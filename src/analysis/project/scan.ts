/* Reads what it can from a source text without parsing it. The results only decide what is worth parsing. */
import { reachableFrom } from '../../support/work-list.ts';
import { mayWatchJobs } from './job-queues.ts';
import { tokensOf } from './tokens.ts';

/**
 * Comments that start a line. Telling others from strings and regular expressions takes the lexer, which is
 * too slow for every file.
 */
const COMMENT = /^[ \t]*(?:\/\/.*|\/\*(?=[*\s])[^]*?\*\/)/gm;

const JSDOC = /^[ \t]*\/\*\*.*(?:\r?\n[ \t]*\*.*)*$/;

/**
 * Matches the first backtick or `${` in a comment. The group `opens` is set if a word, a quote or a brace
 * follows the backtick. Such a backtick starts quoted code, and cannot be the end of a template.
 */
const TEMPLATE_SIGN = /\\`|\$\{|`(?<opens>[\w$@#{'"`])?/;

/** `export { a }` without `from`, the start of a declaration such as `export const a`, or `export * as a`. */
const EXPORT =
  /\bexport\s*(?:(?:type|const|let|var)\s*)?\{[^{}]*\}(?!\s*from\b)|\bexport\s(?!\s*(?:type\s*)?[{*])[^\n(;'"]{1,200}|\bexport\s*(?:type\s*)?\*\s*as\s+[\w$]+/g;
const COMPILED_EXPORT = /\bexports(?:\.|, ["'])[\w$]+|^__export\([^}]*/gm;
/** A class counts as abstract if its first method only throws, as a placeholder does. */
const TYPE_DECLARATION =
  /\b(?:interface|type|abstract class|class(?= [\w$]+ \{[\w\s]+\([^{}]*\{\s*throw new )) ([\w$]+)(?=\s*(?:[<={]|extends\b|implements\b))/g;
const DECORATION = /\.decorate(?:Request)?(?:<[^(]*>)?\(\s*['"`]([\w$]+)|\bapp\.locals\.([\w$]+) = /g;

/** Copies a part of a text. A substring that is cached would keep the whole text in memory. */
export const copyOf = (part: string): string => Buffer.from(part).toString();

/** Whether a JSDoc comment gives a type. */
export const hasTypeTag = (comment: string): boolean => /@(?:import\b|\w+(?: +[\w$.]+)?\s*\{)/.test(comment);

/** Whether what looks like a comment may start inside a template or a string, and go on into code. */
function mayLeaveLiteral(comment: string, text: string, start: number): boolean {
  // A backslash continues a string on the next line.
  if (text[start - (text[start - 2] === '\r' ? 3 : 2)] === '\\') return true;
  const sign = TEMPLATE_SIGN.exec(comment);
  return sign !== null && sign.groups?.['opens'] === undefined && text.lastIndexOf('`', start) >= 0;
}

/** Where each comment starts and ends, according to the lexer. */
function commentsIn(text: string): Map<number, number> {
  const ends = new Map<number, number>();
  for (const token of tokensOf(text)) {
    if (token.kind === 'comment') ends.set(token.start, token.start + token.text.length);
  }
  return ends;
}

/** A text without any comment. This runs the lexer, so it is for the few files that need it. */
export function withoutAllComments(text: string): string {
  let code = '';
  let from = 0;
  for (const [start, end] of commentsIn(text)) {
    code += `${text.slice(from, start)} `;
    from = end;
  }
  return code + text.slice(from);
}

/** Several steps of the selection ask for the same text in a row. */
let lastStripped = { text: '', code: '' };

/**
 * A text without most of its comments. Those that give a type stay. The lexer runs only if dropping one could
 * drop code.
 */
export function withoutCommentLines(text: string): string {
  if (text === lastStripped.text) return lastStripped.code;
  let comments: Map<number, number> | undefined;
  const code = text.replace(COMMENT, (comment: string, start: number) => {
    const isCode =
      mayLeaveLiteral(comment, text, start) &&
      !(comments ??= commentsIn(text)).has(start + comment.indexOf('/'));
    return isCode || hasTypeTag(comment) ? comment : '';
  });
  lastStripped = { text, code };
  return code;
}

/**
 * The same without the lexer, for an installed file, which may be a large bundle. A comment that may hide
 * code stays, unless it is JSDoc.
 */
export const withoutEvidentComments = (text: string): string =>
  text.replace(COMMENT, (comment: string, start: number) =>
    hasTypeTag(comment) || (!JSDOC.test(comment) && mayLeaveLiteral(comment, text, start)) ? comment : '',
  );

/** The parts of its `export` statements that have the names which a file itself declares. */
export const declaredExportsIn = (code: string): string => copyOf(code.match(EXPORT)?.join(' ') ?? '');

/** The same for the CommonJS that a compiler has made from those statements. */
export const compiledExportsIn = (code: string): string =>
  copyOf(code.match(COMPILED_EXPORT)?.join(' ') ?? '');

/**
 * The interfaces, types and abstract classes that a text exports, where it declares them or later as in
 * `export type { Bus }`.
 */
export function exportedTypesIn(code: string): string[] {
  let exports: string | undefined;
  return [...code.matchAll(TYPE_DECLARATION)].flatMap(({ 1: name = '', index }) =>
    code.endsWith('export ', index) || mentions((exports ??= declaredExportsIn(code)), name)
      ? copyOf(name)
      : [],
  );
}

/**
 * The names under which a text attaches values to a Fastify instance or request, or to Express's `locals`.
 */
export const decorationsIn = (code: string): string[] =>
  Array.from(code.matchAll(DECORATION), ([, name, local = '']) => copyOf(name ?? local));

/** Fastify's and Hono's handlers, NestJS's filters and interceptors, middleware, and Koa's error listener. */
const ERROR_HANDLER =
  /\.setErrorHandler\b|\.onError\(|['"]onError['"]|@Catch\(|\bNestInterceptor\b|\.use\(|['"]koa['"]|@Middleware\(|\bExpressErrorMiddlewareInterface\b/;

/** Whether a text may define or register a server's error handler. */
export const mayHaveErrorHandler = (code: string): boolean => ERROR_HANDLER.test(code) || mayWatchJobs(code);

/** The offsets at which a text has a name as a word. */
export function* occurrencesOf(text: string, name: string): Generator<number> {
  for (let at = text.indexOf(name); at >= 0 && name !== ''; at = text.indexOf(name, at + name.length)) {
    if (!/[\w$]/.test(text.charAt(at - 1) + text.charAt(at + name.length))) yield at;
  }
}

export const mentions = (text: string, name: string): boolean =>
  occurrencesOf(text, name).next().done !== true;

/** What follows a value that is no function: a property that functions lack, or arithmetic. */
const DATA_USE = /^(?:\s*\??\.(?!\s*(?:bind|call|apply)\b)\s*[\w$]| [-+*/] )/;
const DECLARATION = /\bconst ([\w$]+) = [\w$.?[\]]*$/;

/**
 * Whether a text may call the value with this name, or pass it on. Reading its properties does not count,
 * even through a variable, as in `const at = node.start; at.line`.
 */
export function mayCall(code: string, name: string): boolean {
  let isCalled = false;
  // Each occurrence is data, or initialises a variable that is followed in turn, or else counts as a call.
  reachableFrom(code.includes(name) ? [name] : [], function* (next) {
    for (const at of occurrencesOf(code, next)) {
      const before = code.slice(Math.max(0, at - 200), at);
      const after = code.slice(at + next.length, at + next.length + 40);
      if (DATA_USE.test(after)) continue;
      // The declaration of the variable that is being followed is no use of it.
      if (next !== name && /(?<!export )const $/.test(before)) continue;
      const variable = after.startsWith(';') ? DECLARATION.exec(before)?.[1] : undefined;
      if (variable === undefined) isCalled = true;
      else yield variable;
    }
  });
  return isCalled;
}

/** Whether a package's emitters have the methods of Node.js's `EventEmitter`, and no others. */
export const isEmitterPackage = (name: string): boolean => /^(?:(?:node:)?events|eventemitter3)$/.test(name);

/** Whether a text loads a module whose path is not a literal, as in `require('./jobs/' + name)`. */
export const hasComputedImport = (code: string): boolean =>
  /\b(?:import|require)\((?!\s*(?:['"][^'"]*['"]\s*[,)]|\)))/.test(code);
