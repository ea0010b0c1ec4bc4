/*
 * Estimates, without parsing, the names through which an installed wrapper begins a transaction. Compilers indent their output, so the
 * functions around a line are the less indented lines above it. The estimate may have too many names; selection/reach.ts has the exact ones.
 */
import { readSource } from './file-system.js';
import { occurrencesOf, withoutEvidentComments } from './scan.js';

const CLIENT_METHODS = ['transaction', 'beginTransaction', 'sendOffsets', 'sendOffsetsToTransaction'];

/** The first name that a top-level statement defines, or the export that it assigns. */
const DECLARED =
  /(?<=^(?:export )?(?:(?:async )?function\*?|const|let|var) |^Object\.defineProperty\(exports, ["'])[\w$]+|(?<=^(?:[\w$]+\.)*)[\w$]+(?= = )/;
const CLASS = /^(?:[\w$. ]+ = |export |default )*class\b.*\{$/;
const MEMBER = /(?<=^\s+(?:(?:static|async|get|set) |[*#])*)[\w$]+(?= ?[(=])/;
/** A field that holds a function, as it is compiled before ES2022. */
const FIELD = /(?<=^\s+(?:this\.|__publicField\(this, "))[\w$]+(?=(?: =|",) .*(?:=>|function|\.bind\())/;
/** Top-level statements that list names, and may rename them as in `a as b` or `b: () => a`. */
const LISTING = /^(?:import |export \{|__export\()/;
const NEW_NAME = /(?<= as )[\w$]+|[\w$]+(?=: )/g;
/** Top-level statements that only repeat names. */
const NO_DEFINITION = /^(?:0 && |exports\..* = void 0;|__name\()/;
/** Callers need not spell the name of these. */
const UNNAMED = /^(?:default|constructor|exports)$/;

/** The line at an offset, and the lines that open the blocks around it, from the inside out. */
function linesAround(code: string, offset: number): string[] {
  const lines: string[] = [];
  let depth = Infinity;
  for (let end = code.indexOf('\n', offset); end > 0 && depth > 0;) {
    const start = code.lastIndexOf('\n', end - 1) + 1;
    const line = code.slice(start, end).trimEnd();
    const indent = line.search(/\S/);
    if (indent >= 0 && indent < depth) {
      lines.push(line);
      // `} else {` and `) {` continue a statement that starts further up.
      depth = /^\s*[)}\]]/.test(line) ? indent + 1 : indent;
    }
    end = start - 1;
  }
  return lines;
}

/** The names under which other code reaches the first of these lines; undefined if they cannot be told. */
function namesDefinedBy(lines: readonly string[]): string[] | undefined {
  const [outermost = '', inner = ''] = lines.toReversed();
  if (NO_DEFINITION.test(outermost)) return [];
  // `], Bus.prototype, "run", null);` only names a decorated method. A decorator itself may give any method a transaction.
  if (outermost.includes('__decorate')) return lines[0]?.startsWith(']') ? [] : undefined;
  if (LISTING.test(outermost)) return lines[0]?.match(NEW_NAME) ?? [];
  // A destructuring or a second declaration on the line defines more than its first name.
  if (/^\S+ [{[]|, exports\./.test(outermost)) return undefined;
  const owner = (CLASS.test(outermost) ? MEMBER.exec(inner) : DECLARED.exec(outermost))?.[0];
  const fields = lines.flatMap((line) => FIELD.exec(line)?.[0] ?? []);
  if (owner === undefined) return undefined;
  return owner === 'constructor' && fields.length > 0 ? fields : [owner, ...fields];
}

/** Whether the word at an offset is in a string that has other words too, such as an error's message. */
function isInProse(code: string, offset: number): boolean {
  const before = code.slice(code.lastIndexOf('\n', offset) + 1, offset);
  const open = before.replace(/(["'`])(?:\\.|[^\\])*?\1|\$\{.*?\}/g, '');
  return /["'`]./.test(open) && !open.includes('${');
}

/** Code that uses none of these names begins no transaction through `files`. Undefined if that cannot be told from names. */
export function transactingNamesIn(files: readonly string[]): string[] | undefined {
  if (files.some((file) => !file.endsWith('js'))) return undefined;
  const code = files.map((file) => `${withoutEvidentComments(readSource(file) ?? '')}\n`).join('');
  const names = new Set(CLIENT_METHODS);
  for (const name of names)
    for (const at of occurrencesOf(code, name)) {
      // Many variables are called `transaction`.
      if (
        (name === 'transaction' &&
          !/^\.transaction(?:\(|\?\.\(|\.(?:bind|call)\b)/.test(code.slice(at - 1, at + 20))) ||
        isInProse(code, at)
      )
        continue;
      const defined = namesDefinedBy(linesAround(code, at));
      if (!defined || defined.some((one) => UNNAMED.test(one))) return undefined;
      for (const one of defined) names.add(one);
    }
  return [...names];
}
