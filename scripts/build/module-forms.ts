// Makes the JavaScript forms of a module that the command line prints.

import { format } from 'prettier';
import ts from 'typescript';

export type ModuleForms = Readonly<Record<'ts' | 'js' | 'cjs', string>>;

/** The compiler drops blank lines, but keeps comments. */
const BLANK_LINE = '// blank line';

function withoutTypes(source: string): string {
  const { outputText } = ts.transpileModule(source.replaceAll('\n\n', `\n${BLANK_LINE}\n`), {
    compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ES2022 },
  });
  return outputText.replaceAll(BLANK_LINE, '');
}

/**
 * The compiler's own CommonJS is not meant for reading. These modules have only one-line imports and exported
 * declarations.
 */
function asCommonJs(module: string): string {
  const names = [...module.matchAll(/^export (?:class|(?:async )?function) (\w+)/gm)].map(([, name]) => name);
  const body = module
    .replaceAll(
      /^import (\{.*\}|\w+) from ('.*');$/gm,
      (_, bindings: string, specifier: string) =>
        `const ${bindings.replaceAll(' as ', ': ')} = require(${specifier});`,
    )
    .replaceAll(/^export /gm, '');
  return `${body}\nmodule.exports = { ${names.join(', ')} };\n`;
}

export async function moduleFormsOf(source: string): Promise<ModuleForms> {
  const js = await format(withoutTypes(source), { parser: 'babel', singleQuote: true, printWidth: 110 });
  return { ts: source, js, cjs: asCommonJs(js) };
}
