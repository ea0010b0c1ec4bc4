/*
 * Reads the types in JSDoc comments. A type that is only partly understood still gives that part, such as the
 * producer in an object of options. A complete parser such as jsdoc-type-pratt-parser rejects the whole type
 * instead, also for some valid TypeScript.
 */
import { collectionOf, OTHER_TYPE, type TypeExpression } from './type-expression.ts';

/** A name, a quoted string, an arrow, or any other single character. */
const TOKEN = /[A-Za-z_$][\w$]*|'[^']*'|"[^"]*"|=>|[^\s]/g;

/**
 * Reads the text of a JSDoc type such as `import('kafkajs').Transaction | null`. What it cannot read is
 * `other`.
 */
function parseTypeText(text: string): TypeExpression {
  const tokens = text.match(TOKEN) ?? [];
  let at = 0;
  const peek = (): string | undefined => tokens[at];
  const take = (token: string): boolean => {
    if (tokens[at] !== token) return false;
    at++;
    return true;
  };
  const takeString = (): string => tokens[at++]?.slice(1, -1) ?? '';
  const isName = (token: string | undefined): token is string =>
    token !== undefined && /^[A-Za-z_$]/.test(token);

  // A recursive descent parser, with one function for each rule of the grammar.
  const path = (): string[] => {
    const names: string[] = [];
    while (isName(peek())) {
      names.push(tokens[at++] as string);
      if (!take('.')) break;
    }
    return names;
  };
  const args = (): TypeExpression[] => {
    const list: TypeExpression[] = [];
    take('.');
    if (!take('<')) return list;
    do list.push(union());
    while (take(','));
    take('>');
    return list;
  };
  const objectType = (): TypeExpression => {
    const fields = new Map<string, TypeExpression>();
    while (isName(peek())) {
      const name = tokens[at++] as string;
      take('?');
      if (!take(':')) break;
      fields.set(name, union());
      if (!take(',') && !take(';')) break;
    }
    take('}');
    return { is: 'object', fields };
  };
  const primary = (): TypeExpression => {
    if (take('(')) {
      const inner = union();
      take(')');
      return inner;
    }
    if (take('{')) return objectType();
    if (take('import')) {
      take('(');
      const module = takeString();
      take(')');
      return { is: 'import', module, path: take('.') ? path() : [] };
    }
    if (take('typeof')) return { is: 'typeof', path: path() };
    if (isName(peek())) return { is: 'name', path: path(), args: args() };
    at++;
    return OTHER_TYPE;
  };
  const postfix = (): TypeExpression => {
    take('?');
    take('!');
    let type = primary();
    while (take('[')) {
      if (take(']')) {
        type = collectionOf(type);
        continue;
      }
      const key = takeString();
      take(']');
      type = { is: 'index', object: type, key };
    }
    take('=');
    return type;
  };
  const union = (): TypeExpression => {
    take('|');
    const parts = [postfix()];
    while (take('|') || take('&')) parts.push(postfix());
    return parts.length === 1 ? (parts[0] as TypeExpression) : { is: 'union', parts };
  };
  return union();
}

/**
 * The tags of a JSDoc comment that give types: `@param {T} name`, `@type {T}`, `@returns {T}`,
 * `@typedef {T} Name`.
 */
export interface TypeTag {
  readonly tag: 'param' | 'type' | 'returns' | 'typedef';
  readonly name: string | undefined;
  readonly type: TypeExpression;
}

/** Reads `@import { Producer as P } from 'kafkajs'` as the typedef of `P` that it amounts to. */
const importTagsOf = (comment: string): TypeTag[] =>
  [...comment.matchAll(/@import\s*\{([^{}]*)\}\s*from\s*['"]([^'"]+)/g)].flatMap(
    ([, list = '', module = '']) =>
      Array.from(list.matchAll(/([\w$]+)(?:\s+as\s+([\w$]+))?/g), ([, name = '', alias = name]): TypeTag => ({
        tag: 'typedef',
        name: alias,
        type: { is: 'import', module, path: [name] },
      })),
  );

/** Adds the field of `@property {T} name` to the `@typedef` before it. */
function addProperty(tags: TypeTag[], name: string | undefined, type: TypeExpression): void {
  const typedef = tags.at(-1);
  if (typedef?.tag !== 'typedef' || name === undefined) return;
  const fields = new Map(typedef.type.is === 'object' ? typedef.type.fields : []).set(name, type);
  tags[tags.length - 1] = { ...typedef, type: { is: 'object', fields } };
}

/** The offset after the `}` that closes a type, whose text begins at `start`. */
function endOfType(comment: string, start: number): number {
  let end = start;
  for (let depth = 1; end < comment.length && depth > 0; end++) {
    if (comment[end] === '{') depth++;
    if (comment[end] === '}') depth--;
  }
  return end;
}

function tagCalled(word: string): TypeTag['tag'] {
  if (word === 'type' || word === 'typedef') return word;
  return word.startsWith('return') ? 'returns' : 'param';
}

/** Reads the type tags of a comment's text. */
export function typeTagsOf(comment: string): TypeTag[] {
  const tags = importTagsOf(comment);
  const opening = /@(param|arg|argument|type|returns?|typedef|prop(?:erty)?)\s*\{/g;
  for (let match = opening.exec(comment); match; match = opening.exec(comment)) {
    const end = endOfType(comment, opening.lastIndex);
    // A type may span lines, each of which starts with `*`.
    const type = parseTypeText(comment.slice(opening.lastIndex, end - 1).replace(/\n\s*\*/g, ' '));
    // The name of an optional parameter is in brackets: `@param {T} [name]`.
    const name = /^\s*\[?\s*([A-Za-z_$][\w$.]*)/.exec(comment.slice(end))?.[1];
    const word = match[1] as string;
    if (word.startsWith('prop')) addProperty(tags, name, type);
    else tags.push({ tag: tagCalled(word), name, type });
  }
  return tags;
}
