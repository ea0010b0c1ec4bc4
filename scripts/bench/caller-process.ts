// Lints unsaved versions of one file with one ESLint instance, and prints the cost of a typical edit.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ESLint } from 'eslint';
import tseslint from 'typescript-eslint';
import { importPlugin } from './import-plugin.ts';
import { cpuTime, peakMemory } from './measure.ts';
import { median } from './statistics.ts';

/** The first lints also load the imports and compile the plugin. */
const EDITS = { untimed: 2, timed: 5 };

const { cwd, build, file } = JSON.parse(readFileSync(0, 'utf8')) as Record<'cwd' | 'build' | 'file', string>;

const eslint = new ESLint({
  cwd,
  allowInlineConfig: false,
  overrideConfigFile: true,
  overrideConfig: [
    { files: ['**/*.ts'], languageOptions: { parser: tseslint.parser } },
    (await importPlugin(build)).configs.strict,
  ],
});
const saved = readFileSync(join(cwd, file), 'utf8');
const edits: { time: number; elapsed: number }[] = [];
while (edits.length < EDITS.untimed + EDITS.timed) {
  const [cpuStart, start] = [cpuTime(), performance.now()];
  const [result] = await eslint.lintText(`${saved}\nconst edit${edits.length} = 0;\n`, { filePath: file });
  if (result?.fatalErrorCount !== 0) throw new Error(`${file} could not be linted.`);
  edits.push({ time: cpuTime() - cpuStart, elapsed: performance.now() - start });
}
const typical = (key: 'time' | 'elapsed'): number =>
  median(edits.slice(EDITS.untimed).map((edit) => edit[key]));
process.stdout.write(
  JSON.stringify({ time: typical('time'), elapsed: typical('elapsed'), memory: peakMemory() }),
);
