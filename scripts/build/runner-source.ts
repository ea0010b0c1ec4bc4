// Joins an adapter of runners/ and the modules that it imports from there into the one file that users print.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root.ts';
import { runnerCodes } from './runner-codes.ts';

export const RUNNER_CLIENTS = ['kafkajs', 'confluent', 'rdkafka', 'platformatic'] as const;

export type RunnerClient = (typeof RUNNER_CLIENTS)[number];

/** An import or re-export of another module of runners/. */
const LINK = /^(import|export)(?: type)? \{([^}]*)\} from '\.\/([\w-]+)\.js';\n/gm;
const PACKAGE_IMPORT = /^import [^;]*;\n/gm;
/** How the core refers to a function of the adapter. */
const AMBIENT = /^\/\*\*.*\*\/\ndeclare function .*\n\n/gm;

/** A module's head comment, and its code. */
function read(name: string): [string, string] {
  const text = readFileSync(path.join(root, 'runners', `${name}.ts`), 'utf8').replaceAll('\r\n', '\n');
  const end = text.indexOf('\n\n');
  return [text.slice(0, end), text.slice(end)];
}

export function runnerSource(client: RunnerClient): string {
  const [head, adapter] = read(client);
  const links = [...adapter.matchAll(LINK)].map(([, keyword, names = '', module = '']) => ({
    isExport: keyword === 'export',
    names: names.split(/[\s,]+/),
    module,
  }));
  const exported = links.flatMap(({ isExport, names }) => (isExport ? names : []));
  const imports = links.filter(({ isExport }) => !isExport);
  const codes = imports.find(({ module }) => module === 'error-codes');
  const shared = imports
    .filter((link) => link !== codes)
    .map(({ module }) =>
      read(module)[1]
        .replaceAll(LINK, '')
        .replaceAll(AMBIENT, '')
        .replaceAll(/^export ((?:async )?\w+ (\w+))/gm, (all, declaration: string, name: string) =>
          exported.includes(name) ? all : declaration,
        ),
    );
  const own = adapter.replaceAll(LINK, '').replace('export function categoryOf', 'function categoryOf');
  const modules = [...shared, own];
  const parts = [
    head,
    modules.flatMap((code) => code.match(PACKAGE_IMPORT) ?? []).join(''),
    ...modules.map((code) => code.replaceAll(PACKAGE_IMPORT, '')),
    runnerCodes(codes?.names ?? [], client === 'confluent' || client === 'rdkafka'),
  ];
  return `${parts.map((part) => part.trim()).join('\n\n')}\n`;
}
