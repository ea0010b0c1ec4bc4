/* One mistake must not hide another, because each needs its own edit. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { lint } from '../../../../harness/lint.ts';
import {
  javaTransaction,
  MAIN_RULES,
  mainRulesIn,
  RESEND,
  RESEND_OR_LOG,
  SECOND_ABORT,
  SWALLOWED,
} from '../../../../harness/main-rules.ts';

const CLIENTS = {
  'the Java API': (code: string) =>
    code
      .replace('const tx = await producer.transaction()', 'await producer.beginTransaction()')
      .replaceAll(/tx\.(commit|abort)/g, 'producer.$1Transaction')
      .replaceAll('tx.send', 'producer.send')
      .replace('TIMED_OUT', 'e instanceof TimeoutException'),
  kafkajs: (code: string) =>
    `declare const producer: import('kafkajs').Producer; ${code.replace('TIMED_OUT', "e.name === 'KafkaJSNumberOfRetriesExceeded'")}`,
  Confluent: (code: string) =>
    `import { KafkaJS } from '@confluentinc/kafka-javascript'; declare const producer: KafkaJS.Producer;
    ${code.replace('TIMED_OUT', 'e.code === KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT')}`,
};
const ABORTABLE = "e.name === 'TransactionAbortableException'";
const SHAPES = {
  'a handler of the send': (resends: boolean, rest: string) =>
    `try { await tx.send(record); } catch (e) { ${resends ? 'if (TIMED_OUT) await tx.send(record); else' : ''} { ${rest} return; } }
    await tx.commit();`,
  'a handler of the send and the commit': (resends: boolean, rest: string) =>
    `try { await tx.send(record); await tx.commit(); }
    catch (e) { ${resends ? 'if (TIMED_OUT) { await tx.send(record); await tx.commit(); } else' : ''} ${rest} }`,
  'a loop': (resends: boolean, rest: string) =>
    `for (let left = 2; ; left--) {
      try { await tx.send(record); break; } catch (e) { ${resends ? 'if (TIMED_OUT && left > 0) continue;' : ''} ${rest} return; }
    }
    await tx.commit();`,
};
const COMBINATIONS = Array.from({ length: 8 }, (_, bits) => ({
  rules: MAIN_RULES.filter((_rule, index) => bits & (1 << index)),
}));

describe.each(Object.entries(CLIENTS))('with %s', (_client, spell) => {
  describe.each(Object.entries(SHAPES))('in %s', (_shape, write) => {
    it.each(COMBINATIONS)('reports exactly $rules', ({ rules }) => {
      const again = rules.includes(SECOND_ABORT)
        ? `.catch((e) => { if (${ABORTABLE}) return tx.abort(); throw e; })`
        : '';
      const otherwise = rules.includes(SWALLOWED)
        ? 'console.error(e);'
        : 'await producer.disconnect(); throw e;';
      const body = write(
        rules.includes(RESEND),
        `if (${ABORTABLE}) await tx.abort()${again}; else { ${otherwise} }`,
      );

      expect(
        mainRulesIn(
          spell(`export async function publish(record) { const tx = await producer.transaction(); ${body} }`),
        ),
      ).toEqual(rules);
    });
  });
});

it('reports a retry on any error once', () => {
  const code = `await producer.beginTransaction();
    for (let i = 0; i < 3; i++) { try { await producer.send(record); break; } catch (e) { console.error(e); } }
    await producer.commitTransaction();`;

  expect(lint(code, 'program.js').map(({ rule }) => rule)).toEqual([RESEND]);
});

it('reports the swallowed error if a comment disables the resend', () => {
  expect(
    mainRulesIn(
      javaTransaction(`// eslint-disable-next-line kafka-transactions/${RESEND}\n${RESEND_OR_LOG}`),
    ),
  ).toEqual([SWALLOWED]);
});

it('reports a newly swallowed error if a baseline has the resend', async () => {
  const folder = project({ 'a.js': javaTransaction(RESEND_OR_LOG.replace('console.error(e)', 'throw e')) });
  await checked(folder, '--suppress-all');
  writeFileSync(path.join(folder, 'a.js'), javaTransaction(RESEND_OR_LOG));

  expect(await checked(folder)).toMatchObject({ code: 1, reports: [{ rule: SWALLOWED }] });
});
