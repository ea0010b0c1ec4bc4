/*
 * Recognises the output of build tools. A mistake cannot be corrected there, and analysing an inlined client
 * takes minutes.
 */
import { MAX_SOURCE_BYTES } from '../coverage-limits.ts';
import { mayHaveUntracedBegin, mentionsProducer } from '../name-guesses/kafka.ts';

/** The lines that bundlers write, each after a part of it that is quick to search for. */
const BUNDLER_MARKS = Object.entries({
  // webpack and ncc
  _require__: /^[/* \t]*function __(?:webpack|nccwpck)_require__\(/m,
  // esbuild, Bun and Rolldown
  __commonJS: /^[ \t]*var __commonJS(?:Min)? = /m,
  '_modules/': /^[ \t]*\/\/(?:#region)? (?:\.\.\/)*node_modules\/\S+\.[cm]?js\r?\n[ \t]*var /m,
  // Rollup, Parcel and Browserify
  FromCjs: /^[ \t]*function getDefaultExportFromCjs ?\(/m,
  Require: /^var parcelRequire = /m,
  '[function(require': /^\},\{\}\],\d+:\[function\(require,module,exports\)/m,
  // The call with which webpack and Browserify run a module, whatever a minifier and a formatter have done to
  // it
  '.exports,':
    /\b[\w$]+\[[\w$]+\](?:\[0\])?(?:\.call\(\s*([\w$]+)\.exports,\s*(?:\1,\s*\1\.exports,|function\b)|\(\s*([\w$]+),\s*\2\.exports,\s*[\w$]\s*\))/,
});

const LONG_LINE = 400;
/** Long lines of data have no keywords directly after punctuation. */
const TIGHT_KEYWORD = /[;{}](?:await|catch|const|function|if|let|return|throw|var)\b/;

/** Whether most of the code is on long lines without spacing. */
export function isMinified(text: string): boolean {
  /** The length of the minified lines, minus that of the others. */
  let balance = 0;
  for (let start = 0, end; start < text.length; start = end) {
    end = text.indexOf('\n', start) + 1 || text.length;
    const length = end - start;
    const longLine = length > LONG_LINE ? text.slice(start, end) : undefined;
    if (longLine?.startsWith('//')) continue; // a long comment, such as an inline source map, is no code
    // Three matches split a line into four parts.
    const hasThreeTightKeywords = longLine?.split(TIGHT_KEYWORD, 4).length === 4;
    balance += hasThreeTightKeywords ? length : -length;
  }
  return balance > 0;
}

export type GeneratedKind = 'too-large' | 'bundle' | 'minified';

/** Undefined for ordinary source code. */
export function generatedKindOf(text: string): GeneratedKind | undefined {
  if (BUNDLER_MARKS.some(([part, line]) => text.includes(part) && line.test(text))) return 'bundle';
  if (isMinified(text)) return 'minified';
  return Buffer.byteLength(text) > MAX_SOURCE_BYTES ? 'too-large' : undefined;
}

/** Whether the text of a file that is too large to analyse shows a Kafka transaction. */
export function showsTransaction(text: string): boolean {
  // A database has `db.transaction()` too, and may stand beside `res.send()`.
  const hasKafkaWord = mentionsProducer(text) || /\b(?:abortTransaction|topic)\b/.test(text);
  return mayHaveUntracedBegin(text, hasKafkaWord);
}
