/* Reads what it can from a source text without parsing it. The results only decide what is worth parsing. */
import { reachableFrom } from '../work-list.js';

/** Comments that start a line. Telling others from strings and regular expressions takes the lexer, which is too slow for every file. */
const COMMENT = /^[ \t]*(?:\/\/.*|\/\*[*\s][^]*?\*\/)/gm;

const EXPORT =
  /\bexport\s*(?:(?:type|const|let|var)\s*)?\{[^{}]*\}(?!\s*from\b)|\bexport\s(?!\s*(?:type\s*)?[{*])[^\n(;'"]{1,200}|\bexport\s*(?:type\s*)?\*\s*as\s+[\w$]+/g;
const DECORATION = /\.decorate(?:Request)?(?:<[^(]*>)?\(\s*['"`]([\w$]+)|\bapp\.locals\.([\w$]+) = /g;

/** A substring would keep the whole text in memory. */
export const copyOf = (part: string): string => Buffer.from(part).toString();

/** Whether a JSDoc comment gives a type. */
export const hasTypeTag = (comment: string): boolean => /@(?:import\b|\w+\s*\{)/.test(comment);

/** A text without most of its comments. Those that give a type stay. */
export const codeOf = (text: string): string =>
  text.replace(COMMENT, (comment) => (hasTypeTag(comment) ? comment : ''));

/** The parts of its `export` statements that have the names which a file itself declares. */
export const declaredExportsIn = (code: string): string => copyOf(code.match(EXPORT)?.join(' ') ?? '');

/** The names under which a text attaches values to a Fastify instance or request, or to Express's `locals`. */
export const decorationsIn = (code: string): string[] =>
  Array.from(code.matchAll(DECORATION), ([, name, local = '']) => copyOf(name ?? local));

/** The offsets at which a text has a name as a word. */
function* occurrencesOf(text: string, name: string): Generator<number> {
  for (let at = text.indexOf(name); at >= 0 && name !== ''; at = text.indexOf(name, at + name.length))
    if (!/[\w$]/.test(text.charAt(at - 1) + text.charAt(at + name.length))) yield at;
}

export const mentions = (text: string, name: string): boolean =>
  occurrencesOf(text, name).next().done !== true;

/** What follows a value that is no function: a property that functions lack, or arithmetic. */
const DATA_USE = /^(?:\s*\??\.(?!\s*(?:bind|call|apply)\b)\s*[\w$]| [-+*/] )/;
const DECLARATION = /\bconst ([\w$]+) = [\w$.?[\]]*$/;

/** Whether a text may call what has a name, or pass it on. It does not if it only takes it apart, as in `const at = node.start; at.line`. */
export function mayCall(code: string, name: string): boolean {
  let isCalled = false;
  reachableFrom(code.includes(name) ? [name] : [], function* (next) {
    for (const at of occurrencesOf(code, next)) {
      const before = code.slice(Math.max(0, at - 200), at);
      const after = code.slice(at + next.length, at + next.length + 40);
      if (DATA_USE.test(after) || (next !== name && /(?<!export )const $/.test(before))) continue;
      const variable = after.startsWith(';') ? DECLARATION.exec(before)?.[1] : undefined;
      if (variable === undefined) isCalled = true;
      else yield variable;
    }
  });
  return isCalled;
}
