// What installed packages cost a project without transactions: many that wrap no client, and one large
// wrapper.

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { root } from '../root.ts';
import { measure } from './measure.ts';
import { inTemporaryFolder } from './projects.ts';
import { table } from '../table.ts';
import { senderOf, WRAPPER } from './wrapper-sources.ts';

type Files = (readonly [name: string, text: string])[];

const numbered = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${prefix}${index}`);

const manifestOf = (names: readonly string[]): string =>
  JSON.stringify({ version: '1.0.0', dependencies: Object.fromEntries(names.map((name) => [name, '*'])) });

const servicesUsing = (packageOf: (index: number) => string): Files =>
  numbered('Service', 100).map((name, index) => [
    `${name}.ts`,
    senderOf(name).replace('./bus', packageOf(index)),
  ]);

/** The worst case, in which every installed package is a direct dependency. */
function manyPackages(): Files {
  const names = numbered('package-', 1000);
  return [
    ['package.json', manifestOf(names)],
    ...names.map((name) => [`node_modules/${name}/package.json`, manifestOf(names.slice(0, 20))] as const),
    ...servicesUsing((index) => `package-${index}`),
  ];
}

/** The wrapper is one CommonJS file of about 200 kB. */
function largeWrapper(): Files {
  const source =
    WRAPPER +
    numbered('Store', 230)
      .map((name) => senderOf(name).replace(/^import.*/, ''))
      .join('');
  return [
    ['package.json', manifestOf(['bus'])],
    ['node_modules/bus/package.json', manifestOf(['kafkajs'])],
    [
      'node_modules/bus/index.js',
      ts.transpile(source, { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 }),
    ],
    ...servicesUsing(() => 'bus'),
  ];
}

function compare(title: string, files: Files, builds: readonly string[], rounds: number): string {
  return inTemporaryFolder((cwd) => {
    for (const [name, text] of files) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
    const linted = readdirSync(cwd).filter((name) => name.endsWith('.ts'));
    const jobs = builds.map((build) => ({ setup: 'this plugin', cwd, files: linted, build }));
    const [reference] = measure('lint-process.js', [{ setup: 'no rules', cwd, files: linted }], rounds);
    const rows = Object.entries({ ESLint: 'lint-process.js', check: 'check-process.js' }).map(
      ([host, script]) => {
        const [time = NaN, before] = measure(script, jobs, rounds).map((usage) => usage.time);
        const multiple = (time / (reference?.time ?? NaN)).toFixed(2);
        return [
          host,
          time.toFixed(0),
          multiple,
          before?.toFixed(0) ?? '',
          before ? (time / before).toFixed(2) : '',
        ];
      },
    );
    return table([title, 'CPU ms', 'Times ESLint without rules', 'Other build', 'Ratio'], rows);
  });
}

/** @param against - A built checkout of another version. */
export function benchInstalled(rounds: number, against?: string): string {
  const builds = against === undefined ? [root] : [root, against];
  return [
    compare('1,000 packages, no wrapper', manyPackages(), builds, rounds),
    compare('100 importers of a large wrapper', largeWrapper(), builds, rounds),
  ].join('\n');
}
