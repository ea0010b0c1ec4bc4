/* Short programs on which a guess from names is known to go wrong. Each asserts today's output. */
import { expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, RESEND, SWALLOWED } from '../../../harness/main-rules.ts';

const RETRYING = javaTransaction(
  'if (e instanceof TimeoutException) await producer.send(record); else throw e;',
);
const abortWith = (call: string, handler: string): string =>
  `try { await ${call}; } catch (e) { ${handler} }`;

it.each([
  [
    'a status that asks an unknown caller to restart',
    javaTransaction("if (e instanceof ProducerFencedException) throw e; return 'restart';"),
    SWALLOWED,
  ],
  [
    'an in-memory producer, which looks like a stub',
    `class MemoryProducer { rows = []; beginTransaction() {} send(row) { this.rows.push(row); } commitTransaction() {} abortTransaction() {} }
    const producer = new MemoryProducer(); ${javaTransaction('console.error(e);')}`,
    SWALLOWED,
  ],
  [
    "a card terminal with the Java client's methods",
    `import { terminal, TimeoutException } from 'pos'; ${RETRYING.replaceAll('producer', 'terminal')}`,
    RESEND,
  ],
])('knownFalse: %s', (_name, code, rule) => {
  expect(mainRulesIn(code)).toContain(rule);
});

it.each([
  ['a producer is named after another product', RETRYING.replaceAll('producer', 'mongoSink')],
  [
    'a name does not say what `shutdown()` ends',
    `import { posthog } from 'analytics'; ${javaTransaction('await posthog.shutdown();')}`,
  ],
  [
    'an abort has no receiver',
    abortWith('abortTransaction()', 'if (e instanceof TransactionAbortableException) abortTransaction();'),
  ],
])('knownMiss: %s', (_name, code) => {
  expect(mainRulesIn(code)).toEqual([]);
});
