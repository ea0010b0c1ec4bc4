// `npm run bench`.

import { statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { ESLint } from 'eslint';
import { build } from 'tsdown';
import { buildOf } from '../revisions.ts';
import { benchEdits, benchMemory } from './edits.ts';
import { COMPILED } from './measure.ts';
import { benchGrowth } from './growth.ts';
import { benchInstalled } from './installed.ts';
import { benchLarge } from './large.ts';
import { benchNoKafka, benchStartup } from './projects.ts';
import { benchRepositories, checkoutsIn } from './repositories.ts';

const PARTS: Readonly<Record<string, (rounds: number, against?: string) => string>> = {
  startup: benchStartup,
  'no-kafka': benchNoKafka,
  installed: benchInstalled,
  growth: benchGrowth,
};

const LARGE_PARTS = ['hook', 'caller'] as const;

const HELP = `Usage: npm run bench -- [options] [startup] [no-kafka] [installed] [growth] [hook] [caller]

Measures what the plugin costs, as ratios of CPU time. Every measurement runs in a process of
its own. Without a part or --project, it runs the first four:

  startup     one file without Kafka
  no-kafka    a project without Kafka
  installed   projects with many installed packages, or with a large wrapper
  growth      generated files and projects at ten times their size
  hook        check --dependents on one file, in three large public projects
  caller      an edit of a publisher's caller, in three large public projects

Options:
      --project FOLDER     lint a repository, or each checkout in a folder; writes nothing there
                           and runs none of its code; can be repeated
      --typed              with --project: add a type-checked lint
      --edits              with --project: measure edits of the slowest file, not the whole lint
      --memory             with --project: measure the live heap during such edits
      --against REVISION   compare "installed", "hook" and "caller" with that revision or built
                           checkout
      --checkouts FOLDER   take the large projects from FOLDER/OWNER+NAME instead of cloning
      --rounds NUMBER      how often to measure (default: 3)
  -h, --help               show this help

Exit codes:
  0  everything was measured
  1  a measurement failed, or a larger program lost findings or took over a minute
  2  invalid usage, or the revision could not be built`;

interface Options {
  readonly values: Readonly<Record<'typed' | 'edits' | 'memory', boolean>>;
  readonly positionals: readonly string[];
  readonly rounds: number;
  readonly checkouts: string[] | undefined;
  readonly sources: string | undefined;
  readonly against: string | undefined;
}

/** Exits after --help or an invalid argument. */
function readOptions(): Options {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        project: { type: 'string', multiple: true },
        against: { type: 'string' },
        checkouts: { type: 'string' },
        typed: { type: 'boolean', default: false },
        edits: { type: 'boolean', default: false },
        memory: { type: 'boolean', default: false },
        rounds: { type: 'string', default: '3' },
        help: { type: 'boolean', short: 'h' },
      },
    });
    if (values.help) {
      console.log(HELP);
      process.exit(0);
    }
    const parts = [...Object.keys(PARTS), ...LARGE_PARTS];
    const unknown = positionals.find((name) => !parts.includes(name));
    if (unknown !== undefined) {
      throw new RangeError(`Unknown part "${unknown}". The parts are ${parts.join(', ')}.`);
    }
    const rounds = Number(values.rounds);
    if (!Number.isSafeInteger(rounds) || rounds < 1) {
      throw new RangeError(`--rounds must be a positive integer: ${values.rounds}`);
    }
    for (const flag of ['typed', 'edits', 'memory'] as const) {
      if (values[flag] && !values.project) throw new RangeError(`--${flag} needs --project.`);
    }
    const sources = values.checkouts;
    if (sources !== undefined && !statSync(sources, { throwIfNoEntry: false })?.isDirectory()) {
      throw new RangeError(`--checkouts: "${sources}" is not a folder.`);
    }
    const checkouts = values.project?.flatMap(checkoutsIn);
    const against = values.against && buildOf(values.against);
    return { values, positionals, rounds, checkouts, sources, against };
  } catch (error) {
    console.error(`bench: ${error instanceof Error ? error.message : String(error)}\n\n${HELP}`);
    process.exit(2);
  }
}

const { values, positionals, rounds, checkouts, sources, against } = readOptions();

// Erasing the types would add its own cost to every measured process.
await build({
  config: false,
  entry: 'scripts/bench/*-process.ts',
  outDir: COMPILED,
  fixedExtension: false,
  deps: { neverBundle: true },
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
for (const part of LARGE_PARTS.filter((name) => positionals.includes(name))) {
  process.stdout.write(`\n${await benchLarge(part, { rounds, against, sources })}`);
}
if (checkouts && values.edits) process.stdout.write(`\n${benchEdits(checkouts, rounds)}`);
if (checkouts && values.memory) process.stdout.write(`\n${benchMemory(checkouts)}`);
if (checkouts && (values.typed || !(values.edits || values.memory))) {
  process.stdout.write(`\n${benchRepositories(checkouts, rounds, values.typed)}`);
}
