import { resolve } from 'node:path';
import { realPathOf } from '../modules/file-system.js';
import { projectRootOf } from '../modules/project-root.js';
import { tsconfigOf } from '../modules/tsconfig.js';
import type { Context } from './candidate.js';

/** What the code that a fix writes may use. */
export interface Target {
  /** The newest edition of ECMAScript whose syntax is available, as a year. */
  readonly syntax: number;
  /** The newest edition whose built-ins are available. */
  readonly builtIns: number;
  readonly isTyped: boolean;
}

const ES5 = 2009;

/** The target of a file: the older of ESLint's `ecmaVersion` and the `target` and `lib` of its tsconfig. */
export function targetOf({ cwd, filename, languageOptions: { ecmaVersion } }: Context): Target {
  const linted = typeof ecmaVersion === 'number' ? yearOf(`es${ecmaVersion}`) : Infinity;
  const file = realPathOf(resolve(cwd, filename));
  const config = tsconfigOf(file, projectRootOf(file, realPathOf(resolve(cwd))));
  // The target may be set in a base that is not installed. Code that awaits has at least the promises of ES2015.
  const { target = 'es2015', lib } = config ?? { target: 'esnext', lib: [] };
  return {
    syntax: Math.min(linted, yearOf(target)),
    // A partial library such as `es2021.string` does not count.
    builtIns: Math.min(linted, Math.max(...(lib.length > 0 ? lib : [target]).map(yearOf))),
    isTyped: /\.[cm]?tsx?$/.test(filename),
  };
}

/** The year of `es2020`, `es6` or `esnext`. */
function yearOf(name: string): number {
  const edition = /^es(\d+|next)$/i.exec(name)?.[1];
  if (edition === undefined) return ES5;
  if (edition.toLowerCase() === 'next') return Infinity;
  const number = Number(edition);
  return number >= 2015 ? number : number >= 6 ? number + ES5 : ES5;
}
