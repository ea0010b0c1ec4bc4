/*
 * The repairs of the three main rules. Each case in a .diff is a whole diff under two lines: its name, and
 * what the first report offers. `vitest -u` rewrites the expected parts.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { diffLines } from 'diff';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { CLIENT_TYPES } from '../../../harness/client-types.ts';
import { offersOf } from '../../../harness/offered.ts';

const MAIN_RULES = /send-retry|around-abort|recoverable-path/;
const folder = import.meta.dirname;
const diffs = readdirSync(folder).filter((file) => file.endsWith('.diff'));

/** The cases of a file. Its first section is a program, in which each case takes the place of `CASE`. */
function casesIn(file: string) {
  const [frame = '', ...cases] = readFileSync(path.join(folder, file), 'utf8').split(/^## /m);
  const [head = '', tail = ''] = frame.split('CASE\n');
  const filename = file.replace('.diff', '');
  const results = cases.map((text) => {
    const [name = '', , ...lines] = text.trimEnd().split('\n');
    const code = `${lines.join('\n')}\n`.replaceAll(/^\+.*\n|^[- ]/gm, '');
    const before = head + code + tail;
    const [offer] = offersOf(before, filename, MAIN_RULES);
    if (!offer) throw new Error(`Nothing is reported in "${name}"`);
    const changed = offer.output.replace(head, '').slice(0, -tail.length);
    const diff = diffLines(code, changed).map(({ added, removed, value }) =>
      value.replaceAll(/^(?=[^])/gm, added ? '+' : removed ? '-' : ' '),
    );
    return { before, after: offer.output, text: `## ${name}\n# ${offer.summary}\n${diff.join('')}` };
  });
  return { frame, results };
}

it.each(diffs)('%s', async (file) => {
  const { frame, results } = casesIn(file);

  await expect(frame + results.map(({ text }) => text).join('\n')).toMatchFileSnapshot(
    path.join(folder, file),
  );
});

it('keeps TypeScript compiling under strict, without unused names', () => {
  const programs = ['typed.ts.diff', 'restart.ts.diff']
    .flatMap((file) => casesIn(file).results)
    .flatMap(({ before, after }) => [before, after]);
  const texts = new Map(programs.map((text, index) => [path.join(folder, `${index}.ts`), text]));
  const options = {
    strict: true,
    noUnusedLocals: true,
    noUnusedParameters: true,
    skipLibCheck: true,
    types: ['node'],
    module: ts.ModuleKind.NodeNext,
    ...CLIENT_TYPES,
  };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => texts.get(path.resolve(file)) ?? ts.sys.readFile(file);
  const program = ts.createProgram([...texts.keys()], options, host);

  const errors = [...texts.keys()].flatMap((file) =>
    program.getSemanticDiagnostics(program.getSourceFile(file)),
  );

  expect(errors.map((error) => ts.formatDiagnostic(error, host))).toEqual([]);
});
