// Measures what the plugin costs, as ratios of CPU time. Every measurement runs in a process of its own.
//
//   npm run bench -- [startup] [no-kafka] [installed] [growth]
//     [--against REVISION] [--project FOLDER]... [--typed] [--edits] [--memory] [--rounds 3]
//
// Without arguments it runs all parts. --project lints a repository, or each checkout in a folder that is
// not a repository itself; it writes nothing there and runs none of its code. --typed adds a type-checked
// lint of each. --edits and --memory measure edits of its slowest file instead of the whole lint. --against
// compares the part `installed` with another revision or a built checkout. The exit code is 1 if a larger
// program loses findings or takes over a minute.

import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { ESLint } from 'eslint';
import { build } from 'tsdown';
import { buildOf } from '../revisions.js';
import { benchEdits, benchMemory } from './edits.js';
import { COMPILED } from './measure.js';
import { benchGrowth } from './growth.js';
import { benchInstalled } from './installed.js';
import { benchNoKafka, benchStartup } from './projects.js';
import { benchRepositories, checkoutsIn } from './repositories.js';

const PARTS: Readonly<Record<string, (rounds: number, against?: string) => string>> = {
  startup: benchStartup,
  'no-kafka': benchNoKafka,
  installed: benchInstalled,
  growth: benchGrowth,
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    project: { type: 'string', multiple: true },
    against: { type: 'string' },
    typed: { type: 'boolean', default: false },
    edits: { type: 'boolean', default: false },
    memory: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '3' },
  },
});
const unknown = positionals.find((name) => !Object.hasOwn(PARTS, name));
if (unknown !== undefined) {
  throw new RangeError(`Unknown part "${unknown}". The parts are ${Object.keys(PARTS).join(', ')}.`);
}
const rounds = Number(values.rounds);
if (!Number.isSafeInteger(rounds) || rounds < 1) {
  throw new RangeError(`--rounds must be a positive integer: ${values.rounds}`);
}
for (const flag of ['typed', 'edits', 'memory'] as const) {
  if (values[flag] && !values.project) throw new RangeError(`--${flag} needs --project.`);
}
const checkouts = values.project?.flatMap(checkoutsIn);
const against = values.against && buildOf(values.against);

// A loader for TypeScript would add its own cost to every measured process.
await build({
  config: false,
  entry: 'scripts/bench/*-process.ts',
  outDir: COMPILED,
  fixedExtension: false,
  deps: { skipNodeModulesBundle: true },
  dts: false,
  logLevel: 'warn',
});
process.stdout.write(
  `CPU time, ${rounds} rounds. ${availableParallelism()} cores, Node.js ${process.versions.node}, ESLint ${ESLint.version}.\n`,
);
const isAll = positionals.length === 0 && !checkouts;
for (const [name, part] of Object.entries(PARTS)) {
  if (isAll || positionals.includes(name)) {
    process.stdout.write(`\n${part(rounds, against)}`);
  }
}
if (checkouts && values.edits) process.stdout.write(`\n${benchEdits(checkouts, rounds)}`);
if (checkouts && values.memory) process.stdout.write(`\n${benchMemory(checkouts)}`);
if (checkouts && (values.typed || !(values.edits || values.memory))) {
  process.stdout.write(`\n${benchRepositories(checkouts, rounds, values.typed)}`);
}
