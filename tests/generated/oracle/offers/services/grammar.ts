/*
 * Generates whole kafkajs services: an entry point, work that depends on its input, a mistake, and the
 * author's own recovery.
 */
import * as fc from 'fast-check';
import { Choices } from '../../generated/choices.ts';

export type Entry = 'function' | 'route' | 'queue' | 'batch' | 'consumer';

export interface Service {
  readonly entry: Entry;
  /** `main.js`, and the modules that it requires. */
  readonly files: Readonly<Record<string, string>>;
}

/** What a service logs when it runs its own recovery code. */
export const RECOVERY = 'Recovering';

const LOG = 'console.error(error);';
const THROW = 'throw error;';
const ABORT = 'await tx.abort();';
const SAFE_ABORT = 'if (tx.isActive()) await tx.abort().catch(console.error);';
const RECONNECT = 'await reconnect();';
const CLOSE = 'await producer.disconnect();';
const EXIT = 'process.exit(1);';
const REQUEUE = `console.info('${RECOVERY}');\nqueue.unshift([id, order]);`;
const BEGIN = 'const tx = await producer.transaction();';
const COMMIT = 'await tx.commit();';
const RECORD = "{ topic: 'orders', messages: [{ key: 'k', value: id }] }";
const SEND = `await tx.send(${RECORD});`;
const OFFSETS = `await tx.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: String(Number(message.offset) + 1) }] }] });`;

const lines = (...all: (string | false)[]): string => all.filter(Boolean).join('\n');
const block = (head: string, ...body: (string | false)[]): string =>
  `${head} {\n${lines(...body).replaceAll(/^/gm, '  ')}\n}`;
const attempt = (body: string, ...handler: (string | false)[]): string =>
  `${block('try', body)} ${block('catch (error)', ...handler)}`;
const thrice = (body: string): string => block('for (let attempt = 1; attempt <= 3; attempt++)', body);

/** The parts of a service that its transaction adds to. */
interface Draft {
  readonly choices: Choices;
  readonly entry: Entry;
  readonly declarations: string[];
  readonly files: Record<string, string>;
}

function work({ choices, entry }: Draft, send = SEND): string {
  const input = entry === 'consumer' ? 'message.value' : 'order';
  const first = choices.of([
    '',
    '',
    entry === 'consumer' ? 'const key = message.value.toString();' : 'const key = order.customer.id;',
    `if (!${input}) throw new Error('The order is empty');`,
    'const key = await app.lookUp(id);',
  ]);
  return lines(
    first,
    first.includes('key') ? send.replaceAll("key: 'k'", 'key') : send,
    entry === 'consumer' && OFFSETS,
  );
}

const recovery = ({ choices, entry }: Draft): string =>
  lines(
    entry === 'queue' && !choices.once(4) && REQUEUE,
    choices.of([RECONNECT, lines(RECONNECT, THROW), lines(CLOSE, THROW), EXIT]),
  );

/** The commit is in the `try`, or follows it if the handler does not fall through. */
function transaction({ choices }: Draft, body: string, handler: string): string {
  return handler.endsWith(THROW) && choices.once(2)
    ? lines(BEGIN, attempt(body, handler), COMMIT)
    : lines(BEGIN, attempt(lines(body, COMMIT), handler));
}

/** Declares a function that takes the transaction, in the main file or in a module of its own. */
function helper(
  { choices, declarations, files }: Draft,
  name: string,
  parameters: string,
  body: string,
): string {
  const text = block(`async function ${name}(${parameters})`, body);
  if (choices.once(2)) {
    declarations.push(text);
  } else {
    files[`${name}.js`] = lines(
      "/** @param {import('kafkajs').Transaction} tx */",
      text,
      `module.exports = { ${name} };`,
    );
    declarations.push(`const { ${name} } = require('./${name}');`);
  }
  return `await ${name}(${parameters});`;
}

/** The handler of kafkajs's manual, which rethrows or only logs. */
const manualHandler = (draft: Draft): string =>
  lines(
    BEGIN,
    attempt(lines(work(draft), COMMIT), draft.choices.of([lines(ABORT, THROW), lines(LOG, ABORT)])),
  );

function oneHandler(draft: Draft): string {
  const { choices } = draft;
  const handler = lines(
    choices.once(2) && LOG,
    choices.of([ABORT, ABORT, SAFE_ABORT]),
    choices.of(['', THROW, recovery(draft)]),
  );
  return transaction(draft, work(draft), handler);
}

function branchForFencing(draft: Draft): string {
  const { choices } = draft;
  const test = `${choices.once(3) ? 'isRunning && ' : ''}error.type === 'INVALID_PRODUCER_EPOCH'`;
  const wider = choices.once(3)
    ? block(" else if (error.name === 'KafkaJSProtocolError')", RECONNECT, THROW)
    : '';
  const handler = lines(LOG, block(`if (${test})`, recovery(draft)) + wider);
  const body = lines(work(draft), COMMIT);
  return choices.of([
    lines(BEGIN, attempt(body, handler)),
    lines(BEGIN, attempt(body, SAFE_ABORT, handler)),
    lines(BEGIN, attempt(body, handler) + block(' finally', SAFE_ABORT)),
    attempt(lines(BEGIN, body), handler),
  ]);
}

function resend(draft: Draft): string {
  const { choices, declarations, files, entry } = draft;
  const handler = lines(LOG, SAFE_ABORT, choices.of([lines(RECONNECT, THROW), recovery(draft)]));
  const twice = (record: string, delay: string): string =>
    lines(
      `const record = ${record};`,
      attempt('await tx.send(record);', `await sleep(${delay});`, 'await tx.send(record);'),
    );
  switch (
    choices.of([
      'loop',
      'own error',
      'delay from a module',
      entry === 'consumer' ? 'loop' : 'delay from the input',
    ] as const)
  ) {
    case 'loop':
      return transaction(
        draft,
        work(draft, thrice(attempt(lines(SEND, 'break;'), `if (attempt === 3) ${THROW}`))),
        handler,
      );
    case 'own error':
      declarations.push(
        'class GaveUp extends Error {}',
        block(
          'async function deliver(tx, id)',
          thrice(attempt(`return ${SEND}`, 'await sleep(5);')),
          'throw new GaveUp();',
        ),
      );
      return transaction(
        draft,
        work(draft, 'await deliver(tx, id);'),
        lines('if (error instanceof GaveUp) app.park(id);', handler),
      );
    case 'delay from a module':
      files['settings.js'] = "process.env.TOPIC = 'orders';\nexports.BACKOFF = 5;";
      declarations.push("const { BACKOFF } = require('./settings');");
      return transaction(
        draft,
        work(draft, twice(RECORD.replace("'orders'", 'process.env.TOPIC'), 'BACKOFF')),
        handler,
      );
    case 'delay from the input':
      return lines(
        'const { backoff, topic, ...fields } = order;',
        transaction(
          draft,
          work(draft, twice("{ topic, messages: [{ key: 'k', value: JSON.stringify(fields) }] }", 'backoff')),
          handler,
        ),
      );
  }
}

function secondAbort(draft: Draft): string {
  const { choices } = draft;
  if (choices.once(3)) {
    const stage = helper(
      draft,
      'stage',
      'tx, id, isTrial',
      attempt(lines(SEND, `if (isTrial) ${ABORT}`), ABORT, THROW),
    );
    return lines(
      'const isTrial = app.isTrial();',
      BEGIN,
      stage,
      block('if (!isTrial)', draft.entry === 'consumer' && OFFSETS, COMMIT),
    );
  }
  const aborts = choices.of([thrice(attempt(lines(ABORT, 'return;'), LOG)), attempt(ABORT, ABORT)]);
  return transaction(
    draft,
    work(draft),
    lines(helper(draft, 'rollBack', 'tx', aborts), choices.once(3) && RECONNECT, THROW),
  );
}

const ENTRIES: Readonly<Record<Entry, (body: string, choices: Choices) => string>> = {
  function: (body) => `${block('exports.publish = async (id, order) =>', body)};`,
  route: (body, choices) =>
    lines(
      block('async function write(id, order)', body),
      `${block(
        'exports.publish = async (id, order, response) =>',
        attempt(
          lines('await write(id, order);', choices.once(4) && 'response.status(200);'),
          !choices.once(3) && RECONNECT,
          "response.status(error.message.includes('larger') ? 413 : 500);",
        ),
      )};`,
    ),
  queue: (body) =>
    lines(
      'const queue = [];',
      'exports.add = (id, order) => queue.push([id, order]);',
      `${block('exports.flush = async () =>', 'if (queue.length === 0) return;', 'const [id, order] = queue.shift();', body)};`,
    ),
  batch: (body) =>
    `${block(
      'exports.publishAll = async (orders) =>',
      'await producer.connect();',
      'const failures = [];',
      block('for (const [id, order] of orders)', attempt(body, 'failures.push({ id, error });')),
      'return failures;',
    )};`,
  consumer: (body, choices) =>
    lines(
      "const consumer = kafka.consumer({ groupId: 'orders' });",
      block('async function eachMessage({ topic, partition, message })', 'const id = message.value;', body),
      `${block(
        'exports.consume = async () =>',
        `await consumer.subscribe({ topics: ['input']${choices.of(['', ', fromBeginning: true'])} });`,
        'await consumer.run({ autoCommit: false, eachMessage });',
      )};`,
    ),
};

function producerFor(code: string, choices: Choices): string {
  const create = "kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";
  if (code.includes(RECONNECT)) {
    return lines(
      `const createProducer = () => ${create};`,
      'let producer = createProducer();',
      block(
        'async function reconnect()',
        `console.info('${RECOVERY}');`,
        'await producer.disconnect().catch(console.error);',
        'producer = createProducer();',
        'await producer.connect();',
      ),
    );
  }
  return choices.once(3)
    ? lines(
        'let cached;',
        block('function sharedProducer()', `if (!cached) cached = ${create};`, 'return cached;'),
        'const producer = sharedProducer();',
      )
    : `const producer = ${create};`;
}

const EVERY_ENTRY = ['function', 'route', 'queue', 'batch', 'consumer'] as const;

/** Each mistake comes with every entry point, and again with those where a change has most at stake. */
const SHAPES = [
  [oneHandler, EVERY_ENTRY],
  [manualHandler, ['function', 'function', 'batch']],
  [manualHandler, ['consumer']],
  [branchForFencing, EVERY_ENTRY],
  [branchForFencing, ['function', 'queue']],
  [resend, EVERY_ENTRY],
  [secondAbort, EVERY_ENTRY],
  [secondAbort, ['route']],
] as const;

function serviceOf(choices: Choices): Service {
  const [mistake, entries] = choices.of(SHAPES);
  const entry = choices.of<Entry>(entries);
  const draft: Draft = { choices, entry, declarations: [], files: {} };
  const exported = ENTRIES[entry](mistake(draft), choices);
  const code = lines(...draft.declarations, exported);
  const hasFlag = code.includes('isRunning');
  const main = lines(
    "const { Kafka } = require('kafkajs');",
    code.includes('app.') && "const app = require('application');",
    "const kafka = new Kafka({ brokers: ['kafka:9092'] });",
    producerFor(code, choices),
    code.includes('sleep(') && 'const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));',
    hasFlag && 'let isRunning = true;',
    entry !== 'batch' && 'exports.start = () => producer.connect();',
    `${block('exports.stop = async () =>', hasFlag && 'isRunning = false;', CLOSE)};`,
    code,
  );
  return { entry, files: { 'main.js': main, ...draft.files } };
}

/** Up to `count` distinct services. */
export async function generatedServices(count: number, seed: number): Promise<Service[]> {
  const lists = await fc.sample<number[]>(fc.array(fc.nat(119), { minLength: 16, maxLength: 16 }), {
    numRuns: 3 * count,
    seed,
    plugins: [fc.unbiased()],
  });
  const services = lists.map((numbers) => serviceOf(new Choices(numbers)));
  return [...new Map(services.map((service) => [JSON.stringify(service), service])).values()].slice(0, count);
}

const ABORT_AGAIN = `try {
  await tx.abort();
} catch (abortError) {
  if (abortError.type !== 'TRANSACTION_ABORTABLE') throw abortError;
  await tx.abort();
}`;

/**
 * The service with a second abort that cannot run, which has an autofix. Empty if the service has no plain
 * abort.
 */
export function withDeadBranch(service: Service): Service[] {
  const files = Object.entries(service.files).map(
    ([name, text]) => [name, text.replace(/^ *await tx\.abort\(\);$/m, ABORT_AGAIN)] as const,
  );
  const isChanged = files.some(([name, text]) => text !== service.files[name]);
  return isChanged ? [{ ...service, files: Object.fromEntries(files) }] : [];
}
