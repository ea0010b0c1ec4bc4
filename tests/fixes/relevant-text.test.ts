import * as parser from '@typescript-eslint/parser';
import type { TSESLint } from '@typescript-eslint/utils';
import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import { relevantText } from '../../src/fixes/verification/relevant-text.js';
import { ChangedText, inserted, type Change } from '../../src/fixes/editing/change.js';
import { analyse } from '../../src/analysis/index.js';

const code = `import { Kafka, type Producer } from 'kafkajs';

const limits = { orders: 5 };
const limitOf = (topic: string) => limits[topic];
let failures = 0;

interface Deps { producer: Producer }
interface Price { amount: number }

function isRetriable(error: Error & { retriable?: boolean }) { return error.retriable; }

export const format = (price: Price) => price.amount.toFixed(2);

class Cart {
  total() { return 0; }
}

export async function publish({ producer }: Deps, messages: unknown[]) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages: messages.slice(0, limitOf('orders')) });
  } catch (error) {
    if (!isRetriable(error)) failures += 1;
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}

export const count = () => { failures += 1; };
export const unrelated = () => new Cart().total();
`;

/** The declarations that the relevant text for a change omits. */
function omittedBy(change: Change): { lacks: string[] } {
  const { text } = changedOf(code, change);
  const names = [
    'limits',
    'limitOf',
    'failures',
    'Deps',
    'Price',
    'isRetriable',
    'format',
    'Cart',
    'publish',
  ];
  return {
    lacks: [...names, 'count', 'unrelated'].filter(
      (name) => !new RegExp(`(const|let|interface|function|class) ${name}\\b`).test(text),
    ),
  };
}

function changedOf(whole: string, change: Change, sourceType: 'module' | 'commonjs' = 'module'): ChangedText {
  let text = new ChangedText('', []);
  new Linter().verify(
    whole,
    {
      languageOptions: { parser, sourceType },
      plugins: {
        own: {
          rules: {
            ask: {
              create: (context) => {
                const source = context.sourceCode as unknown as TSESLint.SourceCode;
                text = relevantText(source, analyse(source, context), change);
                return {};
              },
            },
          },
        },
      },
      rules: { 'own/ask': 'error' },
    },
    'file.js',
  );
  return text;
}

it('keeps what works on a transaction, what that uses, and what changes that', () => {
  expect(omittedBy([]).lacks).toEqual(['Price', 'format', 'Cart', 'unrelated']);
});

it('keeps what a change touches, and what its new text names', () => {
  expect(omittedBy([inserted(code.indexOf("'kafkajs'"), 'new Cart();')]).lacks).toEqual([
    'Price',
    'format',
    'unrelated',
  ]);
  expect(omittedBy([inserted(code.indexOf('price.amount'), ' ')]).lacks).toEqual(['Cart', 'unrelated']);
});

it('knows where the file has what is left', () => {
  const changed = changedOf(code, []);
  const at = changed.text.indexOf('async function publish');

  expect(at).toBeLessThan(code.indexOf('async function publish'));
  expect(changed.oldOffset(at)).toBe(code.indexOf('async function publish'));
});

it('keeps what a function uses that is handed out as a property', () => {
  const script = `const { Kafka } = require('kafkajs');
const retry = require('async-retry');
const cart = () => ({ total: 0 });
const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'orders' });
exports.publish = async (messages) => {
  const transaction = await producer.transaction();
  await retry(() => transaction.send({ topic: 'orders', messages }));
  await transaction.commit();
};
exports.cart = cart;
`;
  const { text } = changedOf(script, [], 'commonjs');

  expect(text).toContain("require('async-retry')");
  expect(text).not.toContain('total: 0');
});
