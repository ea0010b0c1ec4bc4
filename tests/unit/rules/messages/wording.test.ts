import { describe, expect, it } from 'vitest';
import type { Finding } from '../../../../src/analysis/result.ts';
import { profileOf, profiles, type ClientId } from '../../../../src/clients/index.ts';
import { MAX_MESSAGE_LENGTH } from '../../../../src/rules/messages/full-message.ts';
import { rules } from '../../../../src/rules/index.ts';
import { errorPhrase } from '../../../../src/rules/messages/wording.ts';
import type { Category, Operation, RowId } from '../../../../src/taxonomy/index.ts';

describe('errorPhrase', () => {
  const phrase = (client: ClientId, operation: Operation, rows: Finding['rows'], about?: Category): string =>
    errorPhrase(
      {
        client,
        operation,
        rows,
        variants: new Set(
          (['promise', 'callback'] as const)
            .flatMap((style) => profileOf(client).variantsOf(operation, style))
            .filter(({ row }) => row !== 'local' && rows.has(row)),
        ),
      },
      about && [about],
    );
  const only = (...rows: (RowId | 'unknown')[]): Finding['rows'] => new Set(rows);

  it.each([
    ['kafkajs', 'INVALID_PRODUCER_EPOCH'],
    ['confluent', 'ERR__FENCED'],
    ['rdkafka', 'ERR__FENCED'],
    ['platformatic', 'PRODUCER_FENCED'],
  ] as const)('spells fencing as %s does', (client, name) => {
    expect(phrase(client, 'commit', only('ProducerFencedException'))).toBe(
      `an application-recoverable error such as ${name}`,
    );
  });

  it('names the most familiar of several errors', () => {
    expect(phrase('kafkajs', 'commit', only('NotCoordinatorException', 'TimeoutException'))).toBe(
      'a producer-retriable error such as REQUEST_TIMED_OUT',
    );
  });

  it('prefers the category that the message is about', () => {
    const rows = only('TimeoutException', 'ProducerFencedException');

    expect(phrase('rdkafka', 'commit', rows, 'application-recoverable')).toBe(
      'an application-recoverable error such as ERR__FENCED',
    );
  });

  it('does not name a local code that stands for many errors', () => {
    expect(phrase('rdkafka', 'send', only('TransactionAbortableException'))).toBe(
      'a producer-abortable error',
    );
  });

  it('names only the category of an unknown error', () => {
    expect(phrase('kafkajs', 'commit', only('unknown'))).toBe('an application-recoverable error');
  });

  it('takes the category from the operation', () => {
    const rows = only('InvalidTxnStateException');

    expect(phrase('kafkajs', 'send', rows)).toBe('a producer-abortable error such as INVALID_TXN_STATE');
    expect(phrase('kafkajs', 'commit', rows)).toBe(
      'an application-recoverable error such as INVALID_TXN_STATE',
    );
  });
});

it(`keeps every template within ${MAX_MESSAGE_LENGTH} characters`, () => {
  const [client = ''] = profiles.map(({ label }) => label).toSorted((a, b) => b.length - a.length);
  const long: Readonly<Record<string, string>> = {
    client,
    method: '`commitTransaction()`',
    call: '`sendOffsets()` (line 120)',
    error: 'a producer-retriable error such as REQUEST_TIMED_OUT',
    advice:
      "Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
    place: 'line 120',
    at: 'on line 120',
    remaining: ' A broken producer must still be recreated.',
  };
  const tooLong = Object.values(rules)
    .flatMap(({ meta }) => Object.entries(meta.messages))
    .filter(([id]) => id !== 'remote')
    .map(([, template]) =>
      template.replaceAll(/\{\{(\w+)\}\}/g, (_, name: string) => long[name] ?? 'isTxnRequiresAbort'),
    )
    .filter((text) => text.length > MAX_MESSAGE_LENGTH);

  expect(tooLong).toEqual([]);
});
