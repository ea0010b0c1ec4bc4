// Compares what the rules report with what programs do: 200,000 generated programs, or as many as --programs says, of kafkajs or
// of the client that --client names. Goes on to the end, whatever it finds; at the end it fails if reports and runs differed anywhere.
//
//   npm run prove -- [--client kafkajs|confluent|platformatic|rdkafka] [--programs 200000] [--seed 1] [--skip 0] [--choices 30] [--workers 2] [--seconds 600]
//
// No two programs have the same text. --skip leaves out the first ones of a seed, so that a run can be taken up where it has ended.
// After --seconds no further programs are begun, and the last line says that not all were tried.

import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import '@oxc-node/core/register';

// TypeScript can be imported once its loader is registered.
const { dialectOf, distinctPrograms, taken } = await import('../tests/oracle/generated/search.js');

const { values } = parseArgs({
  options: {
    client: { type: 'string', default: 'kafkajs' },
    programs: { type: 'string', default: '200000' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    skip: { type: 'string', default: '0' },
    choices: { type: 'string', default: '30' },
    seconds: { type: 'string' },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
});

/** @param {'programs' | 'seed' | 'skip' | 'choices' | 'workers' | 'seconds'} name */
function numberOf(name, least = 1) {
  const number = Number(values[name]);
  if (!Number.isSafeInteger(number) || number < least) {
    throw new RangeError(`--${name} is not a whole number of at least ${least}: ${values[name]}`);
  }
  return number;
}

const CLIENTS = /** @type {const} */ (['kafkajs', 'confluent', 'platformatic', 'rdkafka']);
const client = CLIENTS.find((id) => id === values.client);
if (!client) throw new RangeError(`--client is none of ${CLIENTS.join(', ')}: ${values.client}`);
const wanted = numberOf('programs');
const seed = numberOf('seed');
/** How many programs a worker gets at a time. */
const BATCH = 100;
/** How often a line about the progress is written, in milliseconds. */
const EVERY = 10_000;

const started = Date.now();
const deadline = values.seconds === undefined ? Infinity : started + numberOf('seconds') * 1000;
const supply = distinctPrograms(dialectOf(client), seed, numberOf('choices', 4));
taken(supply, numberOf('skip', 0));
let programs = 0;
let planned = 0;
let runs = 0;
let differences = 0;
let told = 0;

const progress = () =>
  `${programs} of ${wanted} programs of ${client}, ${runs} runs, ${differences} in which reports and runs differ, ` +
  `seed ${seed}, ${Math.round((Date.now() - started) / 1000)} s\n`;

/** Has a worker do searches until all programs are made. */
function work() {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL('prove-worker.mjs', import.meta.url), {
      // Runs leave much short-lived garbage.
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
    const hand = () => {
      if (planned >= wanted || Date.now() > deadline) {
        void worker.terminate();
        resolve(undefined);
        return;
      }
      const lists = taken(supply, Math.min(BATCH, wanted - planned));
      planned += lists.length;
      worker.postMessage({ client, lists });
    };
    worker.on('error', reject);
    worker.on('message', (/** @type {import('../tests/oracle/generated/search.js').Searched} */ searched) => {
      const found = searched.differences;
      programs += searched.programs;
      runs += searched.runs;
      differences += found.length;
      for (const { what, text, choices } of found)
        process.stdout.write(`\nchoices ${choices.join()}\n${what.join('\n')}\n${text}\n`);
      if (Date.now() - told > EVERY || found.length > 0) {
        told = Date.now();
        process.stdout.write(progress());
      }
      hand();
    });
    hand();
  });
}

await Promise.all(Array.from({ length: numberOf('workers') }, work));
process.stdout.write(progress());
if (programs < wanted)
  process.stdout.write(`The time is up: ${wanted - programs} programs were NOT tried.\n`);
process.exitCode = differences > 0 ? 1 : 0;
