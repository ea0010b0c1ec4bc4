/* Programs with one of the mistakes that can have an autofix, in the ways in which retries are written. */
import * as fc from 'fast-check';
import { Choices } from '../../generated/choices.ts';
import type { GeneratedProgram } from '../../generated/program-text.ts';
import { CLIENTS, type Client, type ClientName, type Mistake } from './clients.ts';

/** The places where a statement can be planted. `between attempts` is left out where that code cannot run. */
export type Slot =
  | 'before attempt'
  | 'after success'
  | 'in handler'
  | 'between attempts'
  | 'after attempt'
  | 'in predicate'
  | 'in sleep';

export interface Style {
  readonly isTyped: boolean;
  readonly hasSemicolons: boolean;
  readonly planted?: { readonly slot: Slot; readonly statement: string };
}

export interface RetryProgram {
  readonly client: ClientName;
  readonly mistake: Mistake;
  /** The tests of an error that it makes. */
  readonly tests: readonly string[];
  readonly slots: readonly Slot[];
  text(style: Style): string;
}

interface Retry {
  readonly call: string;
  /** Rethrows the errors that are not retried. */
  readonly filter: string;
  readonly pause: string;
  /** Reads the counter after a success. */
  readonly report: string;
  readonly cleanUp: string;
}

const slot = (name: Slot): string => `«${name}»`;
const SLOT = /«(.+?)»/g;
/** A type annotation, which JavaScript leaves out. */
const typed = (type: string): string => `‹: ${type}›`;
const TYPE = /‹(.+?)›/g;
const ANY = typed('any');

const attempt = ({ call, filter, pause }: Retry, success: string, isLast: string): string => `
${slot('before attempt')}
try {
await ${call};
${slot('after success')}
${success}
} catch (e${ANY}) {
${slot('in handler')}
${filter}
if (${isLast}) throw e;
${pause}
}`;

const flagged = (retry: Retry): string =>
  `${attempt(retry, 'isDone = true;', 'attempts === LIMIT')}\n${retry.cleanUp}\n${slot('after attempt')}`;

const RETRIES: readonly [(retry: Retry) => string, ...((retry: Retry) => string)[]] = [
  (retry) =>
    `for (let attempts = 1; ; attempts++) {${attempt(retry, `${retry.report}\nbreak;`, 'attempts === LIMIT')}\n}`,
  ({ call, filter, pause }) =>
    `try {\nawait ${call};\n} catch (e${ANY}) {\n${slot('in handler')}\n${filter}\n${pause}\nawait ${call};\n}`,
  (retry) =>
    `let attempts = 0;\nwhile (true) {\nattempts += 1;${attempt(retry, 'break;', 'attempts >= LIMIT')}\n}\n${retry.report}`,
  (retry) =>
    `let attempts = 0;\nfor (;;) {${attempt(retry, 'break;', '++attempts >= LIMIT')}\n}\n${retry.report}`,
  (retry) =>
    `let attempts = 0;\nlet isDone = false;\ndo {\nattempts++;${flagged(retry)}\n} while (!isDone);\n${retry.report}`,
  (retry) =>
    `let attempts = 0;\nlet isDone = false;\nwhile (!isDone && attempts++ < LIMIT) {${flagged(retry)}\n}\n${retry.report}`,
  ({ call, filter, pause }) =>
    `await ${call}.catch(async (e${ANY}) => {\n${slot('in handler')}\n${filter}\n${pause}\nawait ${call};\n});`,
];

/** Calls of a retry helper with async callbacks, also from a function that is not async. */
const HELPED: readonly [
  (send: (value: string) => string) => string,
  ...((send: (value: string) => string) => string)[],
] = [
  (send) => `await retry(async () => ${send('await app.load(order.id)')});`,
  (send) => `await Promise.all([order.id].map((id) => retry(async () => ${send('await app.load(id)')})));`,
  (send) =>
    `const publish = () => retry(async () => await ${send('order.id')});\nawait publish().then(() => app.count('sent'));`,
  (send) =>
    `app.count(await retry(async () => {\nconst value = await app.load(order.id);\nawait ${send('value')};\nreturn value;\n}));`,
];

function withoutDefault({ dialect, isAbortable }: Client, choices: Choices): string {
  const recovery = `${choices.of(['', 'console.error(e);'])}\n${slot('in handler')}\nawait ${dialect.close};\nthrow e;`;
  const handler = choices.of([
    `if (${isAbortable}) {\nawait ${dialect.abort};\n} else if (${dialect.tests[0]}) {\n${recovery}\n}`,
    `switch (e.name) {\ncase 'TransactionAbortableException':\nawait ${dialect.abort};\nbreak;\ncase 'ProducerFencedException':\n${recovery}\n}`,
  ]);
  const begin = dialect.begin.join('\n');
  const start = choices.of([`${begin}\ntry {`, `try {\n${begin}`]);
  return `${start}\nawait ${dialect.send(`'created'`)};\nawait ${dialect.commit};\n} catch (e${ANY}) {\n${handler}\n}`;
}

/** The module-level declarations that a text uses, directly or through each other. */
function declarationsFor(text: string, candidates: Readonly<Record<string, string>>): string {
  let declarations = '';
  for (const [name, declaration] of Object.entries(candidates)) {
    if (new RegExp(String.raw`\b${name}\b`).test(declarations + text)) {
      declarations = `${declaration}\n${declarations}`;
    }
  }
  return declarations;
}

/** A dialect's head without its consumer and without the imports that are not used. */
function headFor(text: string, { dialect }: Client): string {
  const lines = dialect.head.split('\n').filter((line) => !line.startsWith('const consumer'));
  const names = /^const \{ (.+) \} = /;
  const uses = [text, ...lines.map((line) => line.replace(names, ''))].join('\n');
  const isUsed = (name: string): boolean => new RegExp(String.raw`\b${name}\b`).test(uses);
  return lines
    .flatMap((line) => {
      const used = names.exec(line)?.[1]?.split(', ').filter(isUsed);
      return used?.length === 0 ? [] : line.replace(names, `const { ${used?.join(', ')} } = `);
    })
    .join('\n');
}

function styled(template: string, { isTyped, hasSemicolons, planted }: Style): string {
  let text = template
    .replaceAll(SLOT, (_, name) => (planted && name === planted.slot ? planted.statement : ''))
    .replaceAll(TYPE, isTyped ? '$1' : '')
    .replaceAll(/\n+/g, '\n');
  if (isTyped) {
    text = text
      .replaceAll(/^const (\{.+\}|app) = require\((.+)\);/gm, 'import $1 from $2;')
      .replace('exports.run =', 'export const run =');
  }
  // A statement that starts with a bracket needs a semicolon before it, unless it follows a block.
  return hasSemicolons ? text : text.replaceAll(/;\n(?=\[)/g, '\n;').replaceAll(/;(?=\n|$| \/\/)/g, '');
}

function retryProgram(name: ClientName, choices: Choices): RetryProgram {
  const client: Client = CLIENTS[name];
  const { dialect, fixable, isTimeout, isAbortable } = client;
  const mistake = choices.once(6) ? 'resend' : choices.of(fixable);
  const test = {
    resend: isTimeout,
    'second abort': undefined,
    'dead branch': isAbortable,
    'no default': isAbortable,
  }[mistake];
  const send = dialect.send('order.id');
  const retry: Retry = {
    call: mistake === 'resend' ? send : dialect.abort,
    filter: test === undefined ? '' : `if (!(${choices.of([test, test, 'isRetried(e)'])})) throw e;`,
    pause: [
      choices.of(['', `console.warn('Failed', e);`]),
      mistake === 'dead branch' ? '' : slot('between attempts'),
      choices.of(['', 'await sleep(DELAY);']),
    ].join('\n'),
    report: choices.of(['', `app.observe('attempts', attempts);`]),
    cleanUp: choices.of(['', 'await app.unlock(order.id);']),
  };
  const retried = [
    mistake === 'resend' && choices.once(4) ? choices.of(HELPED)(dialect.send) : choices.of(RETRIES)(retry),
    choices.of(['', `['orders', 'all'].forEach((name) => app.count(name));`]),
  ].join('\n');
  // A second abort has an autofix only if its error does not reach the caller.
  const cancel =
    mistake === 'second abort' && !choices.once(4)
      ? `try {\n${retried}\n} catch (failure) {\nconsole.error(failure);\nawait ${dialect.close};\n}`
      : retried;
  const work =
    mistake === 'resend'
      ? `${retried}\nawait ${dialect.commit};`
      : `await ${send};\nif (a) {\n${cancel}\nreturn 'cancelled';\n}\nawait ${dialect.commit};`;
  const entry = `exports.run = async (order${ANY}, _items${ANY}, _next${ANY}, a${ANY}) => {
${dialect.setUp.filter((line) => !line.includes('consumer')).join('\n')}
${mistake === 'no default' ? withoutDefault(client, choices) : `${dialect.begin.join('\n')}\ntry {\n${work}\n} catch (failure) {\nawait ${dialect.close};\nthrow failure;\n}`}
${choices.of(['', `await app.release(order.id); // the lock\nreturn 'sent';`])}
};`;
  const body =
    declarationsFor(entry, {
      retry: `async function retry(work${typed('() => Promise<unknown>')}) {
for (let attempts = 1; ; attempts++) {
try {\nreturn await work();\n} catch (e${ANY}) {\n${retry.filter}\nif (attempts === LIMIT) throw e;\n${retry.pause}\n}
}
}`,
      isRetried: `function isRetried(e${ANY}) {\n${slot('in predicate')}\nreturn ${test};\n}`,
      sleep: `function sleep(ms${typed('number')}) {\n${mistake === 'dead branch' ? '' : slot('in sleep')}\nreturn new Promise((resolve) => setTimeout(resolve, ms));\n}`,
      DELAY: 'const DELAY = 10;',
      LIMIT: 'const LIMIT = 3;',
    }) + entry;
  const template = `${headFor(body, client)}\nconst app = require('application');\napp.register('orders');\n${body}`;
  return {
    client: name,
    mistake,
    tests: test === undefined ? [] : [test],
    slots: [...new Set([...template.matchAll(SLOT)].map(([, place]) => place as Slot))],
    text: (style) => styled(template, style),
  };
}

/** Two autofixes apply only to a function that is not exported, so a program is linted in this form. */
export const withoutExport = (text: string): string =>
  text.replace(/^(?:exports\.|export const )run =/m, 'const run =');

/** Undoes `withoutExport`, so that a test can call the function. */
export const withExport = (text: string, { isTyped }: Style): string =>
  text.replace(/^const run =/m, isTyped ? 'export const run =' : 'exports.run =');

export const PLAIN: Style = { isTyped: false, hasSemicolons: true };

/** Up to `count` different programs. A client's list is the start of any longer one. */
export async function retryPrograms(client: ClientName, count: number): Promise<RetryProgram[]> {
  const lists = await fc.sample<number[]>(fc.array(fc.nat({ max: 839 }), { minLength: 16, maxLength: 16 }), {
    numRuns: count,
    seed: 1_050,
    plugins: [fc.unbiased()],
  });
  const programs = lists.map((list) => retryProgram(client, new Choices(list)));
  return [...new Map(programs.map((program) => [program.text(PLAIN), program])).values()];
}

/** A program in the form in which the oracle explores it. */
export const explorable = (program: RetryProgram): GeneratedProgram => ({
  dialect: CLIENTS[program.client].dialect,
  text: program.text(PLAIN),
  tests: program.tests,
  flags: ['a'],
  hasItems: false,
});
