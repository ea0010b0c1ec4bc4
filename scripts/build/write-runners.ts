// Part of the build: writes each client's runner to dist/runners, as TypeScript, as an ES module and as CommonJS.

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { format } from 'prettier';
import ts from 'typescript';
import { RUNNER_CLIENTS, runnerSource } from './runner-source.js';

const OUTPUT = path.join(import.meta.dirname, '../../dist/runners');
/** The compiler drops blank lines, but keeps comments. */
const BLANK_LINE = '// blank line';

function withoutTypes(source: string) {
  const { outputText } = ts.transpileModule(source.replaceAll('\n\n', `\n${BLANK_LINE}\n`), {
    compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ES2022 },
  });
  return outputText.replaceAll(BLANK_LINE, '');
}

/** The compiler's own CommonJS is not meant for reading. The runners have only named imports and exported declarations. */
function asCommonJs(module: string) {
  const names = [...module.matchAll(/^export (?:class|function) (\w+)/gm)].map(([, name]) => name);
  const body = module
    .replaceAll(/^import (\{.*\}) from ('.*');$/gm, 'const $1 = require($2);')
    .replaceAll(/^export /gm, '');
  return `${body}\nmodule.exports = { ${names.join(', ')} };\n`;
}

mkdirSync(OUTPUT, { recursive: true });
for (const client of RUNNER_CLIENTS) {
  const source = runnerSource(client);
  const js = await format(withoutTypes(source), { parser: 'babel', singleQuote: true, printWidth: 110 });
  // The extension keeps tools from taking these texts for modules of the package.
  for (const [form, text] of Object.entries({ ts: source, js, cjs: asCommonJs(js) }))
    writeFileSync(path.join(OUTPUT, `${client}.${form}.txt`), text);
}
