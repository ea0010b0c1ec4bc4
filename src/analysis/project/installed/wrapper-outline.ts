/*
 * Estimates from tokens the names through which an installed wrapper begins a transaction, so that a project
 * that uses none of them need not parse it. The estimate may have too many names; selection/reach.ts has the
 * exact ones.
 */
import { lazy } from '../../../support/memoize.ts';
import { readSource } from '../file-system.ts';
import { mentions } from '../scan.ts';
import { splitAt, statementsIn, tokenTreesOf, type TokenTree } from '../token-tree.ts';

const CLIENT_METHODS = ['transaction', 'beginTransaction', 'sendOffsets', 'sendOffsetsToTransaction'];

/** Callers need not spell these names. */
const UNNAMED: ReadonlySet<string> = new Set(['default', 'constructor', 'exports']);
const MODIFIERS: ReadonlySet<string> = new Set(['static', 'async', 'get', 'set', '*']);

/** A piece of code, and the names under which other code reaches it. With no name, it may run anyway. */
interface Definition {
  readonly names: readonly string[];
  readonly code: readonly TokenTree[];
}

const unquoted = (tree: TokenTree | undefined): string[] =>
  /^["'](.*).$/.exec(tree?.text ?? '')?.slice(1) ?? [];

/** The names that a statement declares or assigns outside of brackets. */
const namesDefinedBy = (statement: readonly TokenTree[]): string[] =>
  statement.flatMap(({ text, isWord }, index) => {
    const isDeclared = /^(?:function|class)$/.test(statement[index - 1]?.text ?? '');
    const isAssigned = statement[index + 1]?.text === '=';
    const isDefined = isDeclared || isAssigned || text === 'default';
    return isWord && isDefined ? text : [];
  });

/** The name of a member, or of a property in an object literal. */
function memberNameOf(member: readonly TokenTree[]): string[] {
  const key = member.find(({ text }, index) => !MODIFIERS.has(text) || member[index + 1]?.text === '(');
  return key?.isWord ? [key.text] : [];
}

/**
 * Before ES2022, a field that holds a function is `this.run = () => {}` or `define(this, 'run', () => {})` in
 * the constructor.
 */
function fieldIn(code: readonly TokenTree[]): Definition {
  const [receiver, , key, ...value] = code[1]?.children ?? code;
  const holdsFunction =
    receiver?.text === 'this' && value.some(({ text }) => /^(?:=>|function|bind)$/.test(text));
  if (!holdsFunction) return { names: [], code };
  return { names: key?.isWord ? [key.text] : unquoted(key), code };
}

const membersIn = (body: readonly TokenTree[]): Definition[] =>
  statementsIn(body).flatMap((code) =>
    code[0]?.text === 'constructor'
      ? [{ names: [], code: code.slice(0, -1) }, ...statementsIn(code.at(-1)?.children ?? []).map(fieldIn)]
      : { names: memberNameOf(code), code },
  );

/** What a top-level statement defines. */
function definitionsIn(statement: readonly TokenTree[]): Definition[] {
  const [first = '', second] = statement.map(({ text }) => text);
  const args = splitAt(statement.find(({ text }) => text === '(')?.children ?? [], ',');
  // `0 && (module.exports = { run })` and `__name(run, 'run')` only repeat names.
  if (first === '0' || first === '__name') {
    return [];
  }
  if (first === 'import' || (first === 'export' && second === '{')) {
    const bindings = splitAt(statement.find(({ text }) => text === '{')?.children ?? [], ',');
    return bindings.map((code) => ({ names: code.slice(-1).map(({ text }) => text), code }));
  }
  // `__export(exports, { open: () => begin })`
  if (/^_+export$/.test(first)) {
    return splitAt(args[1]?.[0]?.children ?? [], ',').map((code) => ({ names: memberNameOf(code), code }));
  }
  if (statement[2]?.text === 'defineProperty' && args[0]?.[0]?.text === 'exports') {
    return [{ names: unquoted(args[1]?.[0]), code: statement }];
  }
  const names = namesDefinedBy(statement);
  const body = statement.some(({ text }) => text === 'class') ? statement.at(-1) : undefined;
  if (body?.text === '{') {
    return [{ names, code: statement.slice(0, -1) }, ...membersIn(body.children ?? [])];
  }
  // A decorator in `Bus = __decorate([Transactional], Bus)` may give any method a transaction.
  const isDecoration = statement.some(({ text }) => /decorate/i.test(text) && !names.includes(text));
  return [{ names: isDecoration ? [] : names, code: statement }];
}

/** Adds the variables and properties that some code reads. */
function addUses(code: readonly TokenTree[], uses: Set<string>): Set<string> {
  code.forEach(({ text, isWord, children }, index) => {
    const next = code[index + 1]?.text ?? '';
    if (children) {
      addUses(children, uses);
      // `bus['run']`
      for (const key of text === '[' && children.length === 1 ? unquoted(children[0]) : []) {
        uses.add(key);
      }
    } else if (text === 'transaction') {
      // Many variables have this name.
      const isCalled = /^(?:\(|\?\.\(|\.bind|\.call)/.test(next + (code[index + 2]?.text ?? ''));
      if (isCalled && code[index - 1]?.text.endsWith('.')) {
        uses.add(text);
      }
    } else if (isWord && next !== '=') {
      uses.add(text);
    }
  });
  return uses;
}

function outlineOf(text: string): { names: readonly string[]; uses: ReadonlySet<string> }[] | undefined {
  const trees = tokenTreesOf(text);
  const definitions = trees && statementsIn(trees).flatMap(definitionsIn);
  return definitions?.map(({ names, code }) => ({ names, uses: addUses(code, new Set()) }));
}

/**
 * Code that uses none of these names begins no transaction through `files`. Undefined if that cannot be told
 * from names.
 */
export function transactingNamesIn(files: readonly string[]): string[] | undefined {
  if (files.some((file) => !file.endsWith('js'))) {
    return undefined;
  }
  const scripts = files.map((file) => {
    const text = readSource(file) ?? '';
    return { text, outline: lazy(() => outlineOf(text)) };
  });
  const found = new Set(CLIENT_METHODS);
  for (const used of found) {
    for (const { outline } of scripts.filter(({ text }) => mentions(text, used))) {
      const users = outline()?.filter(({ uses }) => uses.has(used));
      if (
        !users ||
        users.some(({ names }) => names.length === 0 || names.some((name) => UNNAMED.has(name)))
      ) {
        return undefined;
      }
      for (const name of users.flatMap(({ names }) => names)) {
        found.add(name);
      }
    }
  }
  return [...found];
}
