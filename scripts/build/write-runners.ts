// Part of the build: writes each client's runner to dist/runners, as TypeScript, as an ES module and as
// CommonJS.

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { moduleFormsOf } from './module-forms.ts';
import { RUNNER_CLIENTS, runnerSource } from './runner-source.ts';

const OUTPUT = path.join(import.meta.dirname, '../../dist/runners');

mkdirSync(OUTPUT, { recursive: true });
for (const client of RUNNER_CLIENTS)
// The extension keeps tools from taking these texts for modules of the package.
{
  for (const [form, text] of Object.entries(await moduleFormsOf(runnerSource(client)))) {
    writeFileSync(path.join(OUTPUT, `${client}.${form}.txt`), text);
  }
}
