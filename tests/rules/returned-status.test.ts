import { expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, SWALLOWED } from '../analysis/main-rules.js';
import { TestProject } from '../analysis/project/project.js';
import { messagesOf } from '../harness/lint.js';

const LISTING = 'if (e instanceof ProducerFencedException) throw e; return false;';

it('says that the status leaves the producer broken', () => {
  expect(messagesOf(javaTransaction(LISTING), 'program.js').map(({ message }) => message)).toEqual([
    'This handler treats only listed errors as fatal, so an unknown error from `send()` (line 4) returns a status and keeps the broken producer. Recreate the producer and rethrow, or exit with a failure (either way, a retry may send a committed record again).',
  ]);
});

it.each([
  'if (e instanceof ApplicationRecoverableException) throw e; return null;',
  "if (e.name === 'ProducerFencedException') { await producer.close(); throw e; } return 'failed';",
  "if (e.code === 'PRODUCER_FENCED') throw e; return { ok: false };",
  'if (isFenced(e)) process.exit(1); return false;',
  "switch (e.name) { case 'InvalidProducerEpochException': throw e; default: return false; }",
])('reports `%s`', (handler) => {
  expect(mainRulesIn(javaTransaction(handler))).toEqual([SWALLOWED]);
});

it.each([
  'return false;',
  'if (e instanceof TransactionAbortableException) return false; throw e;',
  'if (e instanceof InvalidConfigurationException) throw e; return false;',
  "if (e.message.includes('too large')) throw e; return false;",
  'if (record.isRequired) throw e; return false;',
  'if (e instanceof ProducerFencedException) throw e; return { error: e };',
  'if (e instanceof ProducerFencedException) throw e; await producer.close(); return false;',
])('accepts `%s`', (handler) => {
  expect(mainRulesIn(javaTransaction(handler))).toEqual([]);
});

it('accepts a status on which the only caller exits', () => {
  const caller = 'if ((await publish(record)) === false) process.exit(1);';

  expect(mainRulesIn(javaTransaction(LISTING).replace('export ', '') + caller)).toEqual([]);
});

it.each([
  ['process.exit(1)', []],
  ['process.exitCode = 1', []],
  ["throw new Error('failed')", []],
  ["console.warn('failed')", [SWALLOWED]],
])('considers an importer that answers the status with `%s`', (answer, rules) => {
  const project = new TestProject({
    'bus.js': javaTransaction(LISTING),
    'app.js': `import { publish } from './bus.js'; if ((await publish(record)) === false) ${answer};`,
  });

  expect(project.lint('bus.js')).toEqual(rules);
});
