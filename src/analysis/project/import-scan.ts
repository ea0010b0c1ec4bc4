/* Reads the imports and re-exports of a source text from its tokens. */
import { copyOf, hasTypeTag } from './scan.ts';
import { tokensOf, type Token } from './tokens.ts';

/** An import or a re-export. `names` are the exports that it takes; undefined if it may take any. */
export interface ScannedImport {
  readonly specifier: string;
  readonly names: readonly string[] | undefined;
}

export interface ScannedImports {
  /** Those of `import`, `export … from`, `require` and JSDoc types. */
  readonly imports: readonly ScannedImport[];
  /** The specifiers of `export * from`. */
  readonly stars: readonly string[];
  /** The specifier of each name that is re-exported as it is. */
  readonly forwarded: ReadonlyMap<string, string>;
  /** The new names of what is re-exported under another name. */
  readonly renamed: readonly string[];
}

/**
 * What may stand directly before a specifier, or before a comment that precedes one. Nothing after the last
 * match needs the lexer.
 */
const BEFORE_SPECIFIER = /\b(?:from|import|require)\s*(?:\(\s*)?['"`/]/g;

/** Whether a string that follows these tokens is a specifier. */
function isSpecifierAfter(before: readonly Token[]): boolean {
  const isCall = before.at(-1)?.text === '(';
  const keywordAt = isCall ? -2 : -1;
  const keyword = before.at(keywordAt)?.text;
  if (keyword === 'require') return isCall;
  // A method such as `loader.import('name')` imports nothing.
  if (before.at(keywordAt - 1)?.text === '.') return false;
  return keyword === 'import' || (keyword === 'from' && !isCall);
}

/**
 * The `import` or `export` keyword of the statement that ends in `from`, and the tokens between the two
 * without a leading `type`.
 */
function clauseOf(before: readonly Token[]): { keyword: string | undefined; clause: string[] } {
  // The keyword is searched for before the braces, since a binding may be named `import` or `export`.
  const open = before.at(-2)?.text === '}' ? before.findLastIndex(({ text }) => text === '{') : before.length;
  const start = before.findLastIndex(({ text }, at) => at < open && (text === 'import' || text === 'export'));
  const clause = before.slice(start + 1, -1).map(({ text }) => text);
  return { keyword: before[start]?.text, clause: clause[0] === 'type' ? clause.slice(1) : clause };
}

/** The bindings of a clause that is one list in braces. */
function bindingsIn(clause: readonly string[]): { name: string; alias: string }[] | undefined {
  if (clause[0] !== '{') return undefined;
  const items = copyOf(clause.slice(1, -1).join(' ')).split(',');
  return items.flatMap((item) => {
    const words = item.match(/[^\s'"]+/g) ?? [];
    // `name`, `type name`, `name as alias` or `type name as alias`
    const name = words[words.length % 2 === 0 ? 1 : 0];
    return name === undefined ? [] : { name, alias: words.at(-1) ?? name };
  });
}

/**
 * Whether the `require(` at the end of these tokens is a compiled `export *`: `__exportStar(require(` or
 * `__reExport(a, require(`.
 */
const isCompiledStar = (before: readonly Token[]): boolean =>
  before.slice(-6).some(({ text }) => /^__(?:exportStar|reExport|export)$/.test(text));

const IMPORT_TAG = /@import\s[^'"@]*['"][^'"\n]*['"]/g;
const IMPORT_TYPE = /\b(?:import|require)\s*\(\s*['"][^'"\n]*['"]/g;

/** The types of a JSDoc comment: the text between the outer braces after each tag. */
function typesIn(comment: string): string[] {
  const types: string[] = [];
  let start = 0;
  let depth = 0;
  for (const { 0: sign, index } of comment.matchAll(/@\w+(?: +[\w$.]+)?\s*\{|[{}]/g)) {
    if (sign.startsWith('@')) {
      start = index;
      depth = 1;
    } else if (depth > 0) {
      depth += sign === '{' ? 1 : -1;
      if (depth === 0) types.push(comment.slice(start, index));
    }
  }
  return types;
}

/** The imports of a comment's `@import` tags and types. Its prose and its examples import nothing. */
function importsInJsDoc(comment: string): ScannedImport[] {
  const text = comment.replace(/^[ \t]*\*/gm, '');
  const inTypes = typesIn(text).flatMap((type) => type.match(IMPORT_TYPE) ?? []);
  return [...(text.match(IMPORT_TAG) ?? []), ...inTypes].flatMap((code) => importsIn(code).imports);
}

/** @param isInstalled - Whether the text may be build output, whose module syntax the parser will restore. */
export function importsIn(source: string, isInstalled = false): ScannedImports {
  const imports: ScannedImport[] = [];
  const stars: string[] = [];
  const renamed: string[] = [];
  const forwarded = new Map<string, string>();
  const lastKeyword = [...source.matchAll(BEFORE_SPECIFIER)].at(-1)?.index;
  if (lastKeyword === undefined) return { imports, stars, forwarded, renamed };

  function noteSpecifier(specifier: string, before: readonly Token[]): void {
    const { keyword, clause = [] } = before.at(-1)?.text === 'from' ? clauseOf(before) : {};
    const bindings = bindingsIn(clause);
    imports.push({ specifier, names: bindings?.map(({ name }) => name) });

    const isStar = keyword === 'export' && clause.join() === '*';
    if (isStar || (isInstalled && isCompiledStar(before))) stars.push(specifier);
    if (keyword !== 'export' || !bindings) return;
    for (const { name, alias } of bindings) {
      if (name === alias) forwarded.set(name, specifier);
      else renamed.push(alias);
    }
  }

  /** The tokens since the last specifier. */
  let before: Token[] = [];
  for (const token of tokensOf(source)) {
    if (token.kind === 'comment') {
      if (hasTypeTag(token.text)) imports.push(...importsInJsDoc(token.text));
    } else if (token.kind === 'string' && isSpecifierAfter(before)) {
      noteSpecifier(copyOf(token.text.slice(1, -1)), before);
      before = [];
    } else if (token.start > lastKeyword && token.text !== '(') {
      // No specifier can follow.
      break;
    } else {
      before.push(token);
    }
  }
  return { imports, stars, forwarded, renamed };
}
