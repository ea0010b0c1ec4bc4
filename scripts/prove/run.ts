// Checks the analysis against runs of generated programs; tests/README.md says what fails the
// check.
//
//   npm run prove -- [--programs 3000] [--client kafkajs] [--seed 20310] [--choices 24] [--workers 2]
//
// Without --client, --programs is the number for kafkajs, and each other client gets a fraction: its runs
// take several times as long. --choices bounds the size of a program.

import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { DIALECTS } from '../../tests/generated/oracle/generated/dialects/index.ts';
import { distinctPrograms } from '../../tests/generated/oracle/generated/search.ts';
import { failuresOf, NOTHING, sum, summaryOf } from '../../tests/generated/oracle/generated/tally.ts';

const OTHER_CLIENTS_SHARE = 0.075;
/** How many programs a worker gets at a time. */
const BATCH = 25;

const { values } = parseArgs({
  options: {
    client: { type: 'string' },
    programs: { type: 'string', default: '3000' },
    seed: { type: 'string', default: '20310' },
    choices: { type: 'string', default: '24' },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
});

function integerOf(name: 'programs' | 'seed' | 'choices' | 'workers', least = 1) {
  const number = Number(values[name]);
  if (!Number.isSafeInteger(number) || number < least) {
    throw new RangeError(`--${name} must be an integer of at least ${least}: ${values[name]}`);
  }
  return number;
}

const dialects = DIALECTS.filter(({ client }) => client === (values.client ?? client));
if (dialects.length === 0) {
  throw new RangeError(
    `--client must be one of ${DIALECTS.map(({ client }) => client).join(', ')}: ${values.client ?? ''}`,
  );
}
const [programs, seed, choices] = [integerOf('programs'), integerOf('seed'), integerOf('choices', 4)];

// Runs leave much short-lived garbage.
const options = { resourceLimits: { maxYoungGenerationSizeMb: 192 } };
const workers = Array.from(
  { length: integerOf('workers') },
  () => new Worker(new URL('worker.ts', import.meta.url), options),
);

for (const dialect of dialects) {
  const { client } = dialect;
  const isFull = client === (values.client ?? 'kafkajs');
  const lists = await distinctPrograms(
    dialect,
    seed,
    choices,
    isFull ? programs : Math.ceil(programs * OTHER_CLIENTS_SHARE),
  );
  let total = NOTHING;
  await Promise.all(
    workers.map(async (worker) => {
      while (lists.length > 0) {
        worker.postMessage({ client, lists: lists.splice(0, BATCH) });
        const [tally] = (await once(worker, 'message')) as [typeof total];
        total = sum(total, tally);
      }
    }),
  );
  const failures = failuresOf(total);
  process.stdout.write([...failures, `${client}, seed ${seed}: ${summaryOf(total)}\n`].join('\n'));
  if (failures.length > 0) process.exitCode = 1;
}
await Promise.all(workers.map((worker) => worker.terminate()));
