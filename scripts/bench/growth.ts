// How time and memory grow when a program is ten times as large, and whether its mistakes are still reported.

import { measure } from './measure.js';
import { table } from '../table.js';

const FACTOR = 10;
const TIME_LIMIT_MS = 60_000;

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
    const growth = (key: 'time' | 'memory') => [
      `${small[key].toFixed(0)} / ${large[key].toFixed(0)}`,
      (large[key] / small[key]).toFixed(1),
    ];
    return [
      title,
      ...growth('time'),
      ...growth('memory'),
      `${small.reports} / ${large.reports}${isComplete ? '' : ' WRONG'}`,
    ];
  });
  return table(['Program', 'Rules, CPU ms', 'Ratio', 'Added peak MiB', 'Ratio', 'Findings'], rows);
}
