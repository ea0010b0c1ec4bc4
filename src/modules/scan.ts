/*
 * Reads what it can from a source text without parsing it. The results only decide what is worth parsing, so they may say too much, but
 * must not leave anything out.
 */

/** An import or a re-export. `names` are the exports that it takes; undefined if it may take any. */
export interface ScannedImport {
  readonly specifier: string;
  readonly names: readonly string[] | undefined;
}

/** Comments that start a line. Telling others from strings and regular expressions would take a tokenizer. */
const COMMENT = /^[ \t]*(?:\/\/.*|\/\*[*\s][^]*?\*\/)/gm;
const TYPE_TAG = /@(?:import\b|\w+\s*\{)/;

const IMPORT =
  /\b(?:(?:import|export)\s*(?:type\s*)?\{([^{}]*)\}\s*from|from|import|require)\s*(?:\(\s*)?['"]([^'"\n]+)['"]/g;
const EXPORT =
  /\bexport\s*(?:(?:type|const|let|var)\s*)?\{[^{}]*\}(?!\s*from\b)|\bexport\s(?!\s*(?:type\s*)?[{*])[^\n(;'"]{1,200}|\bexport\s*(?:type\s*)?\*\s*as\s+[\w$]+/g;
const REEXPORT = /\bexport\s*(?:type\s*)?(?:\*|\{([^{}]*)\})\s*from\s*['"]([^'"\n]+)['"]/g;
const BINDING = /^\s*(?:type\s+(?!as\b))?([\w$]+)(?:\s+as\s+([\w$]+))?\s*$/;

/** A substring would keep the whole text in memory. */
const copyOf = (part: string): string => Buffer.from(part).toString();

/** A text without most of its comments. Those that give a type stay. */
export const codeOf = (text: string): string =>
  text.replace(COMMENT, (comment) => (TYPE_TAG.test(comment) ? comment : ''));

/** The bindings between the braces of an import or export; undefined if one of them is not understood. */
function bindingsIn(list: string | undefined): { name: string; alias: string }[] | undefined {
  if (list === undefined) return undefined;
  const items = copyOf(list)
    .split(',')
    .filter((item) => item.trim() !== '');
  const bindings = items.flatMap((item) => {
    const [, name, alias] = BINDING.exec(item) ?? [];
    return name === undefined ? [] : { name, alias: alias ?? name };
  });
  return bindings.length === items.length ? bindings : undefined;
}

export const importsIn = (code: string): ScannedImport[] =>
  Array.from(code.matchAll(IMPORT), ([, list, specifier = '']) => ({
    specifier: copyOf(specifier),
    names: bindingsIn(list)?.map(({ name }) => name),
  }));

export interface ScannedExports {
  /** The parts of its `export` statements that have the names which the file itself gives. */
  readonly declared: string;
  /** The specifiers of `export * from`. */
  readonly stars: readonly string[];
  /** The specifier of each name that is re-exported as it is. */
  readonly forwarded: ReadonlyMap<string, string>;
}

export function exportsIn(code: string): ScannedExports {
  const declared: string[] = code.match(EXPORT) ?? [];
  const stars: string[] = [];
  const forwarded = new Map<string, string>();
  for (const [, list, specifier = ''] of code.matchAll(REEXPORT)) {
    const bindings = bindingsIn(list);
    if (list === undefined) stars.push(copyOf(specifier));
    else if (!bindings) declared.push(list);
    for (const { name, alias } of bindings ?? [])
      if (name === alias) forwarded.set(name, copyOf(specifier));
      else declared.push(alias);
  }
  return { declared: copyOf(declared.join(' ')), stars, forwarded };
}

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
  const names = new Set([name]);
  // A set's iterator also visits what is added meanwhile.
  for (const next of names)
    for (const at of occurrencesOf(code, next)) {
      const before = code.slice(Math.max(0, at - 200), at);
      const after = code.slice(at + next.length, at + next.length + 40);
      if (DATA_USE.test(after) || (next !== name && /(?<!export )const $/.test(before))) continue;
      const variable = after.startsWith(';') ? DECLARATION.exec(before)?.[1] : undefined;
      if (variable === undefined) return true;
      names.add(variable);
    }
  return false;
}
