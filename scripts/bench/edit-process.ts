// Edits the file of a repository that the plugin slows most, as an editor does, and prints the cost of an
// edit or the memory after many.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ESLint, type Linter } from 'eslint';
import { globSync } from 'tinyglobby';
import tseslint from 'typescript-eslint';
import { importPlugin } from './import-plugin.ts';

export interface Job {
  readonly cwd: string;
  readonly timedEdits: number;
  /** The numbers of further edits after which the heap is measured, in ascending order. */
  readonly checkpoints: readonly number[];
}

/** The milliseconds that one text takes. */
export interface Edit {
  readonly baseline: number;
  readonly withPlugin: number;
}

export interface Result {
  readonly file: string;
  readonly edits: readonly Edit[];
  /** The live heap at each checkpoint, in MiB. */
  readonly heaps: readonly number[];
}

const { cwd, timedEdits, checkpoints } = JSON.parse(readFileSync(0, 'utf8')) as Job;

const linterWith = (...configs: Linter.Config[]): ESLint =>
  new ESLint({
    cwd,
    allowInlineConfig: false,
    overrideConfigFile: true,
    overrideConfig: [
      { languageOptions: { parserOptions: { tsconfigRootDir: cwd } } },
      ...tseslint.configs.recommended,
      ...configs,
    ],
  });
const [plain, strict] = [linterWith(), linterWith((await importPlugin()).configs.strict)];

const savedText = (file: string): string => readFileSync(join(cwd, file), 'utf8');
let version = 0;

async function lintUnsaved(linter: ESLint, filePath: string): Promise<number> {
  const text = `${savedText(filePath)}\nconst edit${++version} = 0;\n`;
  const start = performance.now();
  await linter.lintText(text, { filePath });
  return performance.now() - start;
}

async function timesOf(file: string, count: number): Promise<Edit[]> {
  const edits: Edit[] = [];
  while (edits.length < count) {
    edits.push({ baseline: await lintUnsaved(plain, file), withPlugin: await lintUnsaved(strict, file) });
  }
  return edits;
}

async function slowestFile(): Promise<string> {
  const files = globSync('**/*.{js,mjs,cjs,ts}', {
    cwd,
    ignore: ['**/{node_modules,dist}', '**/*.{d,test,spec}.*'],
  });
  const delays: [string, number][] = [];
  for (const file of files.filter((one) => /transaction/i.test(savedText(one))).sort())
  // The first lint of a file also loads its imports.
  {
    delays.push([
      file,
      Math.min(...(await timesOf(file, 3)).map(({ baseline, withPlugin }) => withPlugin - baseline)),
    ]);
  }
  const [slowest] = delays.sort((a, b) => b[1] - a[1]);
  if (!slowest) throw new Error(`--project: no file of ${cwd} mentions a transaction.`);
  return slowest[0];
}

const file = await slowestFile();
const edits = await timesOf(file, timedEdits);
const heaps: number[] = [];
let done = 0;
for (const checkpoint of checkpoints) {
  for (; done < checkpoint; done++) await lintUnsaved(strict, file);
  globalThis.gc?.();
  heaps.push(process.memoryUsage().heapUsed / 2 ** 20);
}
process.stdout.write(JSON.stringify({ file, edits, heaps } satisfies Result));
