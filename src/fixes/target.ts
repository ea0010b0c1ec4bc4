import { dirname } from 'node:path';
import { getTsconfig } from 'get-tsconfig';

/** What the code that a fix writes may use. */
export interface Target {
  /** The newest edition of ECMAScript whose syntax is available, as a year. */
  readonly syntax: number;
  /** The newest edition whose built-ins are available. */
  readonly builtIns: number;
}

const ES5 = 2009;

/**
 * The target of a file: the older of ESLint's `ecmaVersion` and the `target` and `lib` of the nearest tsconfig.json.
 *
 * @param ecmaVersion - A year, an edition number, `'latest'` or undefined.
 */
export function targetOf(filename: string, ecmaVersion: unknown): Target {
  const linted = typeof ecmaVersion === 'number' ? yearOf(`es${ecmaVersion}`) : Infinity;
  const compiled = compilerTargetOf(filename);
  return { syntax: Math.min(linted, compiled.syntax), builtIns: Math.min(linted, compiled.builtIns) };
}

function compilerTargetOf(filename: string): Target {
  try {
    const tsconfig = getTsconfig(dirname(filename));
    if (!tsconfig) return { syntax: Infinity, builtIns: Infinity };
    // ES5 is the default before TypeScript 6.
    const { target = 'es5', lib = [target] } = tsconfig.config.compilerOptions ?? {};
    // A partial library such as `es2021.string` does not count.
    return { syntax: yearOf(target), builtIns: Math.max(ES5, ...lib.map(yearOf)) };
  } catch {
    // The file is malformed, or extends one that is not installed. That is the compiler's to report; assume the oldest target.
    return { syntax: ES5, builtIns: ES5 };
  }
}

/** The year of `es2020`, `es6` or `esnext`. */
function yearOf(name: string): number {
  const edition = /^es(\d+|next)$/i.exec(name)?.[1];
  if (edition === undefined) return ES5;
  if (edition.toLowerCase() === 'next') return Infinity;
  const number = Number(edition);
  return number >= 2015 ? number : number >= 6 ? number + ES5 : ES5;
}
