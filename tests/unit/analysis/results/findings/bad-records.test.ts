import { describe, expect, it } from 'vitest';
import { kafkajs } from '../../../../harness/client-preludes.ts';
import { firstMessageFrom, messagesFrom } from '../../../../harness/reports.ts';

describe('a consumer whose handler also catches bad records', () => {
  const consuming = (body: string): string =>
    kafkajs(`function checked(value) { if (!value) throw new Error('empty'); return value; }
      function lenient(value) { try { return JSON.parse(value); } catch { return {}; } }
      await new Kafka({}).consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage({ message }) {
        const tx = await producer.transaction();
        const forward = async () => { await tx.send(JSON.parse(message.value)); };
        ${body}
      } });`);
  const MOVE =
    'Catch parse and validation errors in their own `try`, and set those records aside. After any other error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.';
  const EXIT =
    'can be lost. Do not commit. After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.';

  it.each([
    ['try { await tx.send(JSON.parse(message.value)); } catch {}', MOVE],
    ['try { await tx.send(checked(message.value)); } catch {}', MOVE],
    ['await forward().catch(() => {});', MOVE],
    [
      'try { try { await tx.send(JSON.parse(message.value)); } catch (error) { throw error; } } catch {}',
      MOVE,
    ],
    ['try { await tx.send(lenient(message.value)); } catch {}', EXIT],
    ['const record = JSON.parse(message.value); try { await tx.send(record); } catch {}', EXIT],
  ])('is told apart in `%s`', (code, advice) => {
    expect(messagesFrom('no-commit-after-failed-send', consuming(`${code} await tx.commit();`))).toEqual([
      expect.stringContaining(advice),
    ]);
  });

  it('is not told to exit for those', () => {
    const code = 'try { await forward(); await tx.commit(); } catch { if (tx.isActive()) await tx.abort(); }';

    expect(messagesFrom('require-application-recoverable-path', consuming(code))).toEqual([
      expect.stringContaining(
        'Catch parse and validation errors in their own `try`, and set those records aside. After any other error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
      ),
    ]);
  });
});

const HANDLE_INPUT = 'Handle invalid input before the begin.';

const KAFKAJS = "import { Kafka } from 'kafkajs'; const kafka = new Kafka({ brokers: ['kafka:9092'] });";
const CREATE = "kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";

describe('a route that validates its request inside the `try`', () => {
  const messageWith = (declaration: string, validation: string): string | undefined =>
    firstMessageFrom(
      'no-abort-after-commit',
      `${KAFKAJS} import express from 'express';
      ${declaration} producer = ${CREATE};
      express().post('/orders', async (request, response) => {
        const tx = await producer.transaction();
        try {
          ${validation}
          await tx.send({ topic: 'orders', messages: [{ value: request.body.id }] });
          await tx.commit();
        } catch { await tx.abort(); return response.sendStatus(400); }
        response.sendStatus(202);
      });`,
    );
  const VALIDATION = "if (!request.body.id) throw new Error('Missing id');";

  it('is told to handle invalid input first, or a bad request would end the server', () => {
    expect(messageWith('export const', VALIDATION)).toContain(`${HANDLE_INPUT} After any error,`);
  });

  it.each([
    ['it is not told to exit', 'const', VALIDATION],
    ['nothing in the `try` validates', 'export const', ''],
  ])('is not told so if %s', (_, declaration, validation) => {
    expect(messageWith(declaration, validation)).toMatch(/(?:commit|from it)\. After any error,/);
  });
});
