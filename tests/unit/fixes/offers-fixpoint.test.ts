/*
 * Applies the fixes of all rules to the examples and to the code blocks of the docs until nothing is left to
 * fix.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { Linter, type Rule } from 'eslint';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { analysisOf } from '../../../src/analysis/index.ts';
import plugin from '../../../src/index.ts';
import { CLIENT_TYPES } from '../../harness/client-types.ts';
import { parses } from '../../harness/lint.ts';
import { afterFirstOffer } from '../../harness/offered.ts';

const root = path.join(import.meta.dirname, '../../..');

interface Program {
  readonly file: string;
  readonly text: string;
}

const examples: readonly Program[] = readdirSync(path.join(root, 'examples'), {
  recursive: true,
  encoding: 'utf8',
})
  .filter((file) => /[\\/]mistakes[\\/].*\.[jt]s$/.test(file) && !file.includes('node_modules'))
  .sort()
  .map((name) => path.join(root, 'examples', name))
  .map((file) => ({ file, text: readFileSync(file, 'utf8') }));

const RULE_PAGES = [
  ...readdirSync(path.join(root, 'docs/rules')).map((name) => path.join(root, 'docs/rules', name)),
  path.join(root, 'docs/reference/main-rules.md'),
];

const documented: readonly Program[] = RULE_PAGES.flatMap((page) => {
  return [...readFileSync(page, 'utf8').matchAll(/^```([jt]s)\n([^]*?)^```/gm)].map(
    ([, language = '', text = ''], index) => ({ file: `${page}-${index + 1}.${language}`, text }),
  );
});

/** The old side of each diff in the example of the three main mistakes. */
const textbook: readonly Program[] = Array.from(
  readFileSync(path.join(root, 'examples/three-mistakes/README.md'), 'utf8').matchAll(
    /^```diff\n([^]*?)^```/gm,
  ),
  ([, diff = ''], index) => ({
    file: path.join(root, `examples/three-mistakes/${index + 1}.js`),
    text: diff.replaceAll(/^\+.*\n|^[- ]/gm, ''),
  }),
);

const linter = new Linter({ cwd: root });
const parsing: Linter.Config = { files: ['**/*.{js,ts}'], languageOptions: { parser } };
const config: Linter.Config[] = [parsing, plugin.configs.strict];

/** What a fix must preserve or improve in a program. */
interface Summary {
  /** The kind of each finding, including the superseded ones, once for each place. */
  readonly kinds: readonly string[];
  readonly comments: readonly string[];
  /** The names that the program does not declare. */
  readonly globals: readonly string[];
}

function summaryOf({ file, text }: Program): Summary {
  let summary: Summary | undefined;
  const rule: Rule.RuleModule = {
    create(context) {
      const source = context.sourceCode;
      const findings =
        analysisOf(source as unknown as Parameters<typeof analysisOf>[0], context)?.allFindings ?? [];
      summary = {
        kinds: [
          ...new Map(findings.map(({ kind, node }) => [`${kind} ${node.range.join()}`, kind])).values(),
        ],
        comments: source
          .getAllComments()
          .map(({ value }) => value.replace(/\s+/g, ' '))
          .sort(),
        globals: source.scopeManager.globalScope?.through.map(({ identifier }) => identifier.name) ?? [],
      };
      return {};
    },
  };
  linter.verify(
    text,
    [parsing, { plugins: { test: { rules: { rule } } }, rules: { 'test/rule': 'error' } }],
    file,
  );
  if (!summary) throw new SyntaxError(`${file} does not parse`);
  return summary;
}

/** The globals that a fix may introduce. */
const GLOBALS = ['BigInt', 'Number', 'Promise', 'String', 'console', 'process'];

/** The number of compiler errors in each program. */
function compilerErrorsIn(programs: readonly Program[]): number[] {
  const texts = new Map(programs.map(({ file, text }) => [path.resolve(file), text]));
  const options: ts.CompilerOptions = {
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.NodeNext,
    types: ['node'],
    strict: true,
    experimentalDecorators: true,
    skipLibCheck: true,
    noEmit: true,
    ...CLIENT_TYPES,
  };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => texts.get(path.resolve(file)) ?? ts.sys.readFile(file);
  const compiled = ts.createProgram([...texts.keys()], options, host);
  return programs.map(({ file }) => {
    const source = compiled.getSourceFile(file);
    if (!source) throw new Error(`${file} was not compiled`);
    return compiled.getSyntacticDiagnostics(source).length + compiled.getSemanticDiagnostics(source).length;
  });
}

const linted = [...examples, ...documented, ...textbook].map((program) => ({
  name: path.relative(root, program.file),
  program,
  messages: linter.verify(program.text, config, program.file),
}));

const fixable = linted
  .filter(({ messages }) => messages.some(({ fix }) => fix))
  .map(({ name, program }) => {
    const { output, messages } = linter.verifyAndFix(program.text, config, program.file);
    return { name, program, fixed: { ...program, text: output }, remaining: messages };
  });

describe('--fix', () => {
  it.each(fixable)('removes findings from $name and harms nothing', ({ program, fixed, remaining }) => {
    const before = summaryOf(program);
    const after = summaryOf(fixed);
    const count = ({ kinds }: Summary, kind: string): number => kinds.filter((one) => one === kind).length;

    expect(remaining.filter(({ fix }) => fix)).toEqual([]);
    expect(after.kinds.length).toBeLessThan(before.kinds.length);
    expect(after.kinds.filter((kind) => count(after, kind) > count(before, kind))).toEqual([]);
    expect(after.comments).toEqual(before.comments);
    expect(after.globals.filter((name) => ![...before.globals, ...GLOBALS].includes(name))).toEqual([]);
  });
});

it('the first fix or suggestion in a TypeScript file adds no compiler error', () => {
  const typed = linted.flatMap(({ name, program, messages }) => {
    const text = afterFirstOffer(
      program.text,
      messages.find(({ fix, suggestions }) => fix ?? suggestions),
    );
    return name.endsWith('.ts') && text !== undefined ? { name, program, fixed: { ...program, text } } : [];
  });
  const before = compilerErrorsIn(typed.map(({ program }) => program));
  const after = compilerErrorsIn(typed.map(({ fixed }) => fixed));

  expect(typed).not.toEqual([]);
  expect(
    typed.filter((_, index) => (after[index] ?? 0) > (before[index] ?? 0)).map(({ name }) => name),
  ).toEqual([]);
});

it('every suggestion changes the program to one that parses', () => {
  const results = linted.flatMap(({ name, program: { file, text }, messages }) =>
    messages
      .flatMap(({ suggestions = [] }) => suggestions)
      .map(({ desc, fix }) => {
        const changed = text.slice(0, fix.range[0]) + fix.text + text.slice(fix.range[1]);
        return { name, desc, isValid: changed !== text && parses(changed, file) };
      }),
  );

  expect(results).not.toEqual([]);
  expect(results.filter(({ isValid }) => !isValid)).toEqual([]);
});
