/* A lock or a queue around a publisher changes no verdict on its handler. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { lint, rulesIn } from '../../../../../harness/lint.ts';
import { blocksUnder } from '../../../../../harness/manual/rule-documents.ts';
import { mainRulesIn, SWALLOWED } from '../../../../../harness/main-rules.ts';
import { KAFKAJS, transaction } from '../../../../../harness/twins.ts';

const TAIL = 'let tail = Promise.resolve();';
/** The state of each lock, and the body of a function that calls `write()` under it. */
const LOCKS = {
  'no lock': ['', 'return write(messages);'],
  'a returned chain': [
    TAIL,
    'const turn = tail.then(() => write(messages)); tail = turn.catch(() => {}); return turn;',
  ],
  'an awaited chain': [
    TAIL,
    'const turn = tail.then(() => write(messages)); tail = turn.catch(() => undefined); await turn;',
  ],
  'a chain with two callbacks': [
    TAIL,
    'const run = () => write(messages); const turn = tail.then(run, run); tail = turn.then(() => {}, () => {}); return turn;',
  ],
  'a settled chain': [
    TAIL,
    'const turn = tail.then(() => write(messages)); tail = Promise.allSettled([turn]); await turn;',
  ],
  'a chain that keeps its rejection': [
    TAIL,
    'tail = tail.catch(() => {}).then(() => write(messages)); return tail;',
  ],
  'a chain for each key': [
    'const tails = new Map();',
    'const turn = (tails.get(messages.key) ?? Promise.resolve()).then(() => write(messages)); tails.set(messages.key, turn.catch(() => {})); return turn;',
  ],
  'a released promise': [
    TAIL,
    'const before = tail; let release; tail = new Promise((resolve) => { release = resolve; }); await before; try { return await write(messages); } finally { release(); }',
  ],
  'a pending promise': [
    'let pending;',
    'while (pending) await pending.catch(() => {}); pending = write(messages); try { return await pending; } finally { pending = undefined; }',
  ],
  'a busy flag': [
    'let isBusy = false;',
    "if (isBusy) throw new Error('busy'); isBusy = true; try { return await write(messages); } finally { isBusy = false; }",
  ],
  'a list of waiters': [
    'let isBusy = false; const waiters = [];',
    'if (isBusy) await new Promise((resolve) => waiters.push(resolve)); isBusy = true; try { return await write(messages); } finally { const next = waiters.shift(); if (next) next(); else isBusy = false; }',
  ],
  'a list of jobs': [
    `const jobs = []; let isBusy = false; async function drain() { if (isBusy) return; isBusy = true;
    while (jobs.length > 0) { const job = jobs.shift(); try { job.resolve(await write(job.messages)); } catch (error) { job.reject(error); } } isBusy = false; }`,
    'return new Promise((resolve, reject) => { jobs.push({ messages, resolve, reject }); drain(); });',
  ],
  runExclusive: [
    "import { Mutex } from 'async-mutex'; const mutex = new Mutex();",
    'return mutex.runExclusive(() => write(messages));',
  ],
  acquire: [
    "import { Mutex } from 'async-mutex'; const mutex = new Mutex();",
    'const release = await mutex.acquire(); try { return await write(messages); } finally { release(); }',
  ],
  'p-limit': [
    "import pLimit from 'p-limit'; const limit = pLimit(1);",
    'return limit(() => write(messages));',
  ],
  'p-queue': [
    "import PQueue from 'p-queue'; const queue = new PQueue({ concurrency: 1 });",
    'return queue.add(() => write(messages));',
  ],
  'async-lock': [
    "import AsyncLock from 'async-lock'; const lock = new AsyncLock();",
    "return lock.acquire('kafka', () => write(messages));",
  ],
} as const;

const IF_FENCED = "if (error.type === 'INVALID_PRODUCER_EPOCH')";
const handling = (handler: string): string => `try { ${transaction()} } catch (error) { ${handler} }`;
const RENEWING = handling('await discard(); throw error;');
/** Each mistake, and its correct twin. */
const FORMS = {
  'a logged error': [handling('console.error(error);'), handling('console.error(error); await discard();')],
  'a listed rethrow': [handling(`${IF_FENCED} throw error;`), handling('process.exit(1);')],
  'a listed recovery': [handling(`${IF_FENCED} await discard(); throw error;`), RENEWING],
  'a listed flag': [
    handling(`${IF_FENCED} isStale = true; throw error;`),
    handling('isStale = true; throw error;'),
  ],
  'a status': [
    handling(`${IF_FENCED} throw error; return false;`),
    handling('await discard(); return false;'),
  ],
  'a commit without the recovery': [
    'const tx = await producer.transaction(); try { await tx.send({ topic, messages }); } catch (error) { await discard(); throw error; } await tx.commit();',
    RENEWING,
  ],
} as const;

const KNOWN_MISSES = [
  // The shared variable holds the rejection, which the next call could act on.
  'a chain that keeps its rejection: a listed flag',
];

/** The lock's own loop is seen to reuse the producer, which is the more specific report. */
const REUSE = 'a list of jobs: a commit without the recovery';

describe.each(Object.entries(LOCKS))('behind %s', (lock, [state, locked]) => {
  const program = (body: string): string => `${KAFKAJS} ${state} let producer; let isStale = false;
    async function discard() { const old = producer; producer = undefined; await old?.disconnect().catch(console.warn); }
    async function write(messages) {
      if (isStale) { isStale = false; await discard(); }
      if (!producer) { const fresh = make(); await fresh.connect(); producer = fresh; }
      ${body}
    }
    export async function publish(messages) { ${locked} }`;

  it.each(Object.entries(FORMS))('tells %s from its twin', (form, [incorrect, correct]) => {
    const name = `${lock}: ${form}`;
    expect(rulesIn(program(correct), 'program.ts')).toEqual([]);
    if (name === REUSE) {
      expect(lint(program(incorrect), 'program.ts')).toMatchObject([{ rule: 'no-defunct-producer-reuse' }]);
    } else {
      expect(mainRulesIn(program(incorrect))).toEqual(KNOWN_MISSES.includes(name) ? [] : [SWALLOWED]);
    }
  });
});

describe.each([
  ['kafkajs', IF_FENCED],
  ['confluent', 'if (error.code === KafkaJS.ErrorCodes.ERR__FENCED)'],
  ['node-rdkafka', 'if (error.code === kafka.CODES.ERRORS.ERR__FENCED)'],
  ['platformatic', "if (error.code === 'PLT_KFK_NETWORK')"],
])('in the publisher recipe for %s', (client, ifListed) => {
  const page = readFileSync(new URL(`../../../../../../docs/recipes/${client}.md`, import.meta.url), 'utf8');
  // Platformatic's has the two steps of its handler in a function.
  const recipe = (blocksUnder(page, 'A publisher')[0]?.code ?? '').replace(
    /await discardProducer\(\);(?=\s+throw)/,
    'await producer?.close().catch(console.error);\nproducer = undefined;',
  );
  /** Replaces the end of the handler. `$1` closes the producer, and `$2` discards it. */
  const endingWith = (ending: string): string =>
    recipe.replace(/(.*)\n(\s*producer = undefined;)\s*throw error;/, ending);

  it.each([
    ['a logged error', 'console.error(error);', 'console.error(error); $1 $2'],
    ['a listed rethrow', `${ifListed} throw error;`, `$1 $2 ${ifListed} throw error;`],
    ['a listed recovery', `${ifListed} { $1 $2 } throw error;`, '$1 $2 throw error;'],
    ['a listed replacement', `$1 ${ifListed} $2 throw error;`, '$1 $2 throw new Error("failed");'],
  ])('tells %s from its twin', (form, incorrect, correct) => {
    // knownMiss: the next call may replace Platformatic's producer because of its flag `mustReplace`.
    const isMissed = client === 'platformatic' && form === 'a listed recovery';

    expect(mainRulesIn(endingWith(correct))).toEqual([]);
    expect(mainRulesIn(endingWith(incorrect))).toEqual(isMissed ? [] : [SWALLOWED]);
  });
});
