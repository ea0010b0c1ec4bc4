import ts from 'typescript';

const OPTIONS: ts.CompilerOptions = {
  strict: true,
  noUnusedLocals: true,
  target: ts.ScriptTarget.ES2022,
  module: ts.ModuleKind.Preserve,
  lib: ['lib.es2022.d.ts'],
  types: [],
  skipLibCheck: true,
};

/** Imports have the type `any`, so the errors are those of the program's own declarations and syntax. */
const AMBIENT = `declare module '*';
declare const console: Record<'warn' | 'error', (...args: unknown[]) => void>;
declare const Buffer: { from(text: string): unknown };
declare function setTimeout(callback: (value: unknown) => void, ms: number): unknown;`;

/** The compiler's errors for each of some modules, under `strict` and `noUnusedLocals`. */
export function typeErrorsOf(texts: readonly string[]): Map<string, string[]> {
  const modules = [...new Set(texts)].map((text, index) => [`/generated/${index}.ts`, text] as const);
  const files = new Map<string, string>([['/generated/ambient.d.ts', AMBIENT], ...modules]);
  const host = ts.createCompilerHost(OPTIONS);
  host.readFile = (name) => files.get(name) ?? ts.sys.readFile(name);
  const program = ts.createProgram([...files.keys()], OPTIONS, host);
  return new Map(
    modules.map(([name, text]) => {
      const file = program.getSourceFile(name);
      if (!file) throw new Error(`The compiler has not read ${name}`);
      const errors = [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
      return [text, errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, ' '))];
    }),
  );
}
