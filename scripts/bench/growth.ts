// How time and memory grow when a program is ten times as large, and whether its mistakes are still reported.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { measure, type Usage } from './measure.ts';
import { table } from '../table.ts';

const FACTOR = 10;
const TIME_LIMIT_MS = 60_000;
const PROJECT_TIME_LIMIT_MS = 240_000;

const HEAD = `import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
`;

const repeat = (count: number, piece: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => piece(index)).join('\n');

const sending = (index: number) => `tx.send({ topic: 'topic${index}', messages: [{ value: order.id }] })`;

const send = (index: number) => `await ${sending(index)};`;

const ABORT = 'await tx.abort().catch((abortError) => console.error(abortError));';

/** A function with one mistake, after its steps: it aborts when the commit fails. */
const transaction = (
  name: string,
  steps: string,
  handling = '',
): string => `export async function ${name}(order) {
  const tx = await producer.transaction();
  try {
    ${steps}
    await tx.commit();
  } catch (error) {
    ${handling}
    ${ABORT}
    throw error;
  }
}`;

const SHAPES: readonly {
  name: string;
  size: number;
  text: (size: number) => string;
  mistakes?: (size: number) => number;
}[] = [
  {
    name: 'functions with a mistake each',
    size: 100,
    text: (size) => repeat(size, (index) => transaction(`publish${index}`, send(index))),
    mistakes: (size) => size,
  },
  { name: 'sends in a row', size: 200, text: (size) => transaction('publish', repeat(size, send)) },
  {
    name: 'branches with a send',
    size: 200,
    text: (size) =>
      transaction(
        'publish',
        repeat(size, (index) => `if (order.flag${index}) ${send(index)}`),
      ),
  },
  {
    name: 'branches that set a variable',
    size: 200,
    text: (size) =>
      transaction(
        'publish',
        `${repeat(size, (index) => `let part${index} = 0; if (order.flag${index}) part${index} = 1;`)}\n${send(0)}`,
      ),
  },
  {
    name: 'sends with a handler each',
    size: 100,
    text: (size) =>
      transaction(
        'publish',
        repeat(
          size,
          (index) => `try { ${send(index)} } catch (cause) { throw new Error('step ${index}', { cause }); }`,
        ),
      ),
  },
  {
    name: "tests of the error's text in a handler",
    size: 20,
    text: (size) =>
      transaction(
        'publish',
        send(0),
        repeat(
          size,
          (index) => `if (error.message.includes('cause ${index}')) console.warn('hint ${index}');`,
        ),
      ),
  },
  {
    name: 'branches with an unknown call in a handler',
    size: 20,
    text: (size) =>
      transaction(
        'publish',
        send(0),
        repeat(size, (index) => `if (order.wants${index}) order.notify${index}();`),
      ),
  },
  {
    name: 'sends in a promise chain',
    size: 20,
    text: (size) =>
      transaction(
        'publish',
        `await Promise.resolve()${repeat(size, (index) => `.then(() => ${sending(index)})`)};`,
      ),
  },
  {
    name: 'sends in a promise chain, with a handler each',
    size: 20,
    text: (size) =>
      transaction(
        'publish',
        `await Promise.resolve()${repeat(size, (index) => `.then(() => ${sending(index)}).catch((error) => { if (order.wants${index}) order.notify${index}(); throw error; })`)};`,
      ),
  },
];

const RESEND = `export const topic = idOf('orders');
export async function publish(producer, record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
  } catch (error) {
    if (error.name !== 'TimeoutException') throw error;
    await producer.send(record);
  }
  await producer.commitTransaction();
}`;

const route = (index: number): string => `export function get${index}(req, res) {
  const item = idOf(req.params.id);
  if (!item) return res.status(404).send({ error: 'missing' });
  res.send({ item });
}`;

/** Writes a project in which files with a resend, and 25 times as many with routes, share an import. */
function projectWithResends(count: number): string {
  const folder = mkdtempSync(join(tmpdir(), 'many-resends-'));
  const writeImporters = (name: string, files: number, code: string): void => {
    for (let index = 0; index < files; index++) {
      writeFileSync(join(folder, `${name}-${index}.js`), `import { idOf } from './ids.js';\n${code}\n`);
    }
  };
  writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }');
  writeFileSync(join(folder, 'ids.js'), 'export const idOf = (text) => String(text);\n');
  writeImporters('publish', count, RESEND);
  writeImporters('routes', count * 25, repeat(5, route));
  return folder;
}

const router = (index: number): string => `import express from 'express';
import { publish } from './publish.js';
export default express.Router().post('/orders${index}', async (request, response) => {
  try {
    await publish(request.body);
    response.sendStatus(201);
  } catch (error) {
    console.error(error);
    response.sendStatus(500);
  }
});`;

/** Writes a project in which one application mounts many routers. Each is analysed with that application. */
function projectWithRouters(count: number): string {
  const folder = mkdtempSync(join(tmpdir(), 'many-routers-'));
  const mounts = repeat(
    count,
    (index) => `import r${index} from './router${index}.js';\napp.use(r${index});`,
  );
  writeFileSync(join(folder, 'package.json'), '{ "type": "module", "dependencies": { "kafkajs": "2" } }');
  writeFileSync(join(folder, 'publish.js'), HEAD + transaction('publish', send(0)));
  writeFileSync(join(folder, 'app.js'), `import express from 'express';\nconst app = express();\n${mounts}`);
  for (let index = 0; index < count; index++) writeFileSync(join(folder, `router${index}.js`), router(index));
  return folder;
}

const growthColumns = (small: Usage, large: Usage): string[] =>
  (['time', 'memory'] as const).flatMap((key) => [
    `${small[key].toFixed(0)} / ${large[key].toFixed(0)}`,
    (large[key] / small[key]).toFixed(1),
  ]);

const PROJECTS = [
  { name: 'files with a resend, each beside 25 with routes', size: 2, write: projectWithResends },
  { name: 'routers that call one publisher', size: 100, write: projectWithRouters },
];

/** The cost of a whole run of `check`. Sets the exit code if that does not finish. */
function benchProjects(rounds: number): string {
  const rows = PROJECTS.map(({ name, size, write }) => {
    const counts = [size, size * FACTOR];
    const jobs = counts.map((count) => ({ cwd: write(count) }));
    try {
      const [small, large] = measure('check-process.js', jobs, rounds, PROJECT_TIME_LIMIT_MS);
      if (!small || !large) process.exitCode = 1;
      const columns =
        small && large ? growthColumns(small, large) : [`over ${PROJECT_TIME_LIMIT_MS}`, '', '', ''];
      return [`${counts.join(' / ')} ${name}`, ...columns];
    } finally {
      for (const { cwd } of jobs) rmSync(cwd, { recursive: true });
    }
  });
  return table(['Project', 'check, CPU ms', 'Ratio', 'Peak MiB', 'Ratio'], rows);
}

/** Sets the exit code if a program's mistakes are not all reported, or its lint does not finish. */
export function benchGrowth(rounds: number) {
  const rows = SHAPES.map(({ name, size, text, mistakes = () => 1 }) => {
    const sizes = [size, size * FACTOR];
    const jobs = sizes.map((count) => ({
      warmUp: HEAD + text(2),
      text: HEAD + text(count),
      rule: 'no-abort-after-commit',
    }));
    const title = `${sizes.join(' / ')} ${name}`;
    const [small, large] = measure('growth-process.js', jobs, rounds, TIME_LIMIT_MS);
    if (!small || !large) {
      process.exitCode = 1;
      return [title, `over ${TIME_LIMIT_MS}`, '', '', '', 'WRONG'];
    }
    const isComplete = small.reports === mistakes(size) && large.reports === mistakes(size * FACTOR);
    if (!isComplete) process.exitCode = 1;
    return [
      title,
      ...growthColumns(small, large),
      `${small.reports} / ${large.reports}${isComplete ? '' : ' WRONG'}`,
    ];
  });
  const programs = table(['Program', 'Rules, CPU ms', 'Ratio', 'Added peak MiB', 'Ratio', 'Findings'], rows);
  return `${programs}\n\n${benchProjects(rounds)}`;
}
