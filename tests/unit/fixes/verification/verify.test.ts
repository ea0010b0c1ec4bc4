import path from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { ESLint, Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../src/index.ts';
import { kafkajs } from '../../../harness/client-preludes.ts';
import { afterFirstOffer } from '../../../harness/offered.ts';

/** Each call has a producer of its own, so that no broken one is kept. */
const BEGIN = "new Kafka({}).producer({ transactionalId: 'orders' }).transaction()";

const code = kafkajs(`
export async function publish(messages) {
  const transaction = await ${BEGIN};
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
}
`);

/** A second abort that never runs, which has an autofix. */
const ABORTS_TWICE = kafkajs(`
export async function publish(messages) {
  const transaction = await ${BEGIN};
  try {
    await transaction.abort();
  } catch (error) {
    if (error.type !== 'TRANSACTION_ABORTABLE') throw error;
    await transaction.abort();
  }
}
`);
const ABORTS_ONCE = ABORTS_TWICE.replace(/try \{[^]*\n {2}\}/, 'await transaction.abort();');

function lint(
  text: string,
  languageOptions: Linter.LanguageOptions = {},
  rules: Linter.RulesRecord = {
    'kafka-transactions/no-abort-after-commit': 'error',
    'kafka-transactions/no-abortable-handling-around-abort': 'error',
  },
): Linter.LintMessage[] {
  return new Linter().verify(
    text,
    [{ languageOptions, plugins: { 'kafka-transactions': plugin }, rules }],
    'file.js',
  );
}

const fixed = (text: string, [message]: Linter.LintMessage[]): string | undefined =>
  message?.fix && text.slice(0, message.fix.range[0]) + message.fix.text + text.slice(message.fix.range[1]);

type Parser = Linter.Parser & {
  parseForESLint: (text: string, options?: unknown) => Linter.ESLintParseResult;
};

/** A fix also parses single functions, to simplify them. Verification parses the file, imports included. */
const isWholeFile = (text: string): boolean => text.includes('kafkajs');

/** A parser that tells of every text that it is given. */
const telling = (tell: (text: string, options: Record<string, unknown>) => void): Linter.Parser => ({
  parseForESLint: (text: string, options: Record<string, unknown>) => {
    tell(text, options);
    return (parser as unknown as Parser).parseForESLint(text, options);
  },
});

it('fixes what the parser of ESLint has read', () => {
  expect(fixed(ABORTS_TWICE, lint(ABORTS_TWICE))).toBe(ABORTS_ONCE);
});

it('keeps how lines end', () => {
  const text = ABORTS_TWICE.replaceAll('\n', '\r\n');

  expect(fixed(text, lint(text))).toBe(ABORTS_ONCE.replaceAll('\n', '\r\n'));
});

it('reads a script as the script that it was', () => {
  const script = ABORTS_TWICE.replace(
    /import \{ Kafka \} from 'kafkajs';/,
    "'use strict'; const { Kafka } = require('kafkajs'); var let_ = 010 && 0;",
  )
    .replace("'use strict'; ", '')
    .replace('export async', 'exports.publish = async');

  expect(fixed(script, lint(script, { sourceType: 'commonjs' }))).toContain(
    '.transaction();\n  await transaction.abort();\n}',
  );
});

it('gives the parser what it had, but no project', () => {
  const seen: Record<string, unknown>[] = [];
  const options = {
    parser: telling((_, given) => seen.push(given)),
    parserOptions: {
      ecmaFeatures: { jsx: true },
      programs: null,
      debugLevel: [],
      warnOnUnsupportedTypeScriptVersion: false,
    },
  };

  expect(fixed(ABORTS_TWICE, lint(ABORTS_TWICE, options))).toBe(ABORTS_ONCE);
  expect(seen.length).toBeGreaterThan(1);
  for (const given of seen.slice(1)) {
    expect(given).toMatchObject({ ecmaFeatures: { jsx: true }, warnOnUnsupportedTypeScriptVersion: false });
    expect(given).not.toHaveProperty('programs');
  }
});

it('offers nothing where the changed text cannot be read', () => {
  let readings = 0;
  const once = telling((text) => {
    if (!isWholeFile(text)) return;
    readings += 1;
    if (readings > 1) throw new Error('not a second time');
  });
  const [message] = lint(ABORTS_TWICE, { parser: once });

  expect(message?.ruleId).toMatch(/around-abort/);
  expect(afterFirstOffer(ABORTS_TWICE, message)).toBeUndefined();
});

it('fixes with types, too, what is found without them', async () => {
  const root = path.join(import.meta.dirname, '../../../..');
  const eslint = new ESLint({
    cwd: root,
    fix: true,
    overrideConfigFile: true,
    overrideConfig: [
      {
        files: ['**/*.ts'],
        languageOptions: { parser, parserOptions: { projectService: true, tsconfigRootDir: root } },
      },
      plugin.configs['recommended-type-checked'],
    ],
  });
  // The project service knows only files that exist.
  const [result] = await eslint.lintText(ABORTS_TWICE, {
    filePath: 'examples/order-service/src/mistakes/confirm-payment.ts',
  });

  expect(result?.messages).toEqual([]);
  expect(result?.output).toBe(ABORTS_ONCE);
});

/** How many texts are read while a file is linted, beside the file itself. */
function readingsFor(text: string): { readings: number; messages: Linter.LintMessage[] } {
  let readings = -1;
  const languageOptions = { parser: telling(() => readings++) };
  const messages = lint(text, languageOptions, {
    'kafka-transactions/no-dead-error-check': 'error',
    'kafka-transactions/require-transaction-end': 'error',
  });
  return { readings, messages };
}

it('reports each of very many mistakes, and verifies their suggestions together', () => {
  const checks = Array.from(
    { length: 200 },
    (_, index) => `    if (error.type === 'KIND_${index}') console.warn('kind ${index}', error);`,
  );
  const text = code
    .replace('    await transaction.commit();\n', '')
    .replace(/ {4}await transaction\.abort[^]*$/, `${checks.join('\n')}\n    throw error;\n  }\n}\n`);
  const { readings, messages } = readingsFor(text);

  const dead = messages.filter(({ ruleId }) => ruleId === 'kafka-transactions/no-dead-error-check');
  const offers = dead.filter(({ fix, suggestions }) => fix ?? suggestions);

  expect(dead).toHaveLength(200);
  expect(offers).toEqual(dead);
  expect(readings).toBeLessThan(20);
});

it('offers one change where a transaction is left open at many exits', () => {
  const exits = Array.from({ length: 30 }, (_, index) => `  if (messages[${index}] === 1) return ${index};`);
  const text = code
    .replace('  try {', `${exits.join('\n')}\n  try {`)
    .replace('    await transaction.commit();\n', '')
    .replace(/\n\}\n$/, '\n  await transaction.commit();\n}\n');
  const { readings, messages } = readingsFor(text);

  expect(messages[0]?.suggestions).toHaveLength(1);
  expect(messages[0]?.suggestions?.[0]?.fix.text.match(/transaction\.abort\(\)/g)).toHaveLength(30);
  expect(readings).toBeLessThan(5);
});

it('leaves the loop of a helper that may do other work, too', () => {
  const retrying = (repeated: string, put: string): string =>
    kafkajs(`
function retried(work, times) {
  return async (...args) => {
    for (let attempt = 1; ; attempt++) {
      try {
        return await ${repeated};
      } catch (error) {
        if (attempt >= times) throw error;
      }
    }
  };
}
async function send(transaction, messages) {
  await transaction.send({ topic: 'orders', messages });
}
const put = ${put};
export const prices = retried(() => fetch('prices'), 3);
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await put(transaction, messages);
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
  await transaction.commit();
}
`);
  const rules = { 'kafka-transactions/no-transactional-send-retry': 'error' } as const;
  const offered = (text: string): number => {
    const [message, ...others] = lint(text, {}, rules);
    expect(message).toBeDefined();
    expect(others).toEqual([]);
    return (message?.fix ? 1 : 0) + (message?.suggestions?.length ?? 0);
  };

  expect(offered(retrying('work(...args)', 'retried(send, 3)'))).toBe(0);
  // What the loop calls by its name is its own work.
  expect(offered(retrying('send(...args)', 'retried(undefined, 3)'))).toBe(1);
});

describe('one pass of --fix', () => {
  const rules: Linter.RulesRecord = { 'kafka-transactions/no-abortable-handling-around-abort': 'error' };
  const publisher = ABORTS_TWICE.slice(ABORTS_TWICE.indexOf('export async'));
  const publishers = (count: number): string[] =>
    Array.from({ length: count }, (_, index) => publisher.replace('publish', `publish${index}`));

  /**
   * The reports that remain after every fix of one lint is applied, and how often that lint parsed the file.
   */
  function pass(text: string, enabled = rules): { remaining: Linter.LintMessage[]; parses: number } {
    let parses = 0;
    const counting = telling((given) => (parses += Number(isWholeFile(given))));
    let output = text;
    let start = Infinity;
    for (const { fix } of lint(text, { parser: counting }, enabled).toReversed()) {
      if (!fix || fix.range[1] >= start) continue;
      [start] = fix.range;
      output = output.slice(0, start) + fix.text + output.slice(fix.range[1]);
    }
    return { remaining: lint(output, {}, enabled), parses };
  }

  it('repairs 100 functions with one more parse', () => {
    expect(pass(kafkajs(`\n${publishers(100).join('\n')}`))).toEqual({ remaining: [], parses: 2 });
  });

  it('repairs several mistakes in one function', () => {
    const body = publisher.slice(publisher.indexOf('{'));

    expect(pass(kafkajs(`\nexport async function all(messages) {\n${body.repeat(5)}}`))).toEqual({
      remaining: [],
      parses: 2,
    });
  });

  it('repairs the other functions where one change fails verification', () => {
    const all = publishers(16);
    all[3] = publisher.replace('publish', 'unverifiable');
    const text = kafkajs(`\n${all.join('\n')}`);
    let parses = 0;
    const refusing = telling((given) => {
      if (!isWholeFile(given)) return;
      parses += 1;
      if (/unverifiable.*\n.*\n +await transaction\.abort/.test(given)) throw new SyntaxError('Refused');
    });
    const messages = lint(text, { parser: refusing }, rules);

    expect(messages.map(({ fix }) => fix !== undefined)).toEqual(all.map((_, index) => index !== 3));
    expect(parses).toBeLessThan(all.length);
  });
});

it('keeps the top-level statement that connects the producer', () => {
  const text = `import { promisify } from 'node:util';
import { Producer } from 'node-rdkafka';
const producer = new Producer({ 'metadata.broker.list': 'localhost:9092', 'transactional.id': 'orders' });
await promisify(producer.connect.bind(producer))({});
await promisify(producer.initTransactions.bind(producer))();
await publish();
async function publish() {
  await promisify(producer.beginTransaction.bind(producer))();
  try {
    await promisify(producer.commitTransaction.bind(producer))();
  } catch (error) {
    console.error(error);
  }
}`;
  const [message] = lint(text, {}, { 'kafka-transactions/require-application-recoverable-path': 'error' });

  expect((message?.fix ?? message?.suggestions?.[0]?.fix)?.text).toContain('throw error');
});

it('has a suggestion for each of two rules in a file with much other code', () => {
  const check = "if (error.type === 'NO_SUCH_TYPE') console.warn(error);";
  const text = `${code.replace('throw error;', `${check} $&`)}\nexport const table = [${'0, '.repeat(20_000)}];`;
  const messages = lint(
    text,
    {},
    {
      'kafka-transactions/no-abort-after-commit': 'error',
      'kafka-transactions/no-dead-error-check': 'error',
    },
  );

  expect(messages.map(({ suggestions }) => suggestions?.length)).toEqual([1, 1]);
});
