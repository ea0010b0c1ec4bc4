import { describe } from 'vitest';
import { exportedFunction } from '../../../../harness/programs/kafkajs.ts';
import { ABORT, HERE, itTellsApart, transaction, twins } from '../../../../harness/twins.ts';

const SEND = "tx.send({ topic: 't', messages })";

describe('require-application-recoverable-path', () => {
  const handled = (handler: string): string => `const tx = await producer.transaction();
try { await ${SEND}; } catch (e) { ${ABORT} ${handler} return; } ${HERE}
await tx.commit();`;
  const offsets =
    "await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset: `${Number(one.offset) + 1}` }] }] });";

  itTellsApart('require-application-recoverable-path', [
    twins(
      'an error that is only coloured and logged',
      (handler) => exportedFunction(handled(handler), "import chalk from 'chalk';"),
      'console.warn(chalk.yellow(e.message));',
      'throw new Error(chalk.yellow(e.message));',
    ),
    twins(
      'a handler that rethrows only time-outs, by their text',
      (rest) => exportedFunction(handled(`if (e.message.endsWith('timed out')) throw e; ${rest}`)),
      'console.warn(e);',
      'process.exit(1);',
    ),
    twins(
      'a handler with an unrelated conditional throw',
      (test) => exportedFunction(handled(`console.warn(e); if (${test}) throw new Error('late');`)),
      'input.isLate',
      'e',
    ),
    twins(
      'an unrelated conditional throw after the handler',
      (handler) =>
        exportedFunction(`async function write() { ${transaction()} }
try { await write(); } catch (e) { ${handler} } ${HERE}
if (input.isLate) throw new Error('late');`),
      'console.warn(e);',
      'throw e;',
    ),
  ]);

  itTellsApart(
    'require-application-recoverable-path',
    [
      twins(
        'a loop that sends only offsets and goes on to the next record',
        (handler) =>
          exportedFunction(`for (const one of messages) try { ${transaction(offsets)} }
catch (e) { ${handler} } ${HERE}`),
        'console.warn(e);',
        'throw e;',
      ),
      twins(
        'a poll that skips empty rounds and schedules itself',
        (handler) =>
          exportedFunction(`async function round() {
  const messages = (await input.read()).map((value) => ({ value }));
  if (messages.length === 0) return;
  ${transaction()}
}
async function poll() {
  try { await round(); } catch (e) { ${handler} } ${HERE}
  setTimeout(poll, 10);
}
await poll();`),
        'console.warn(e);',
        'process.exit(1);',
      ),
    ],
    ['no-defunct-producer-reuse'],
  );
});
