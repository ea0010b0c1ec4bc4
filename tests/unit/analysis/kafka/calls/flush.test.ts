import { describe, expect, it } from 'vitest';
import { rdkafka } from '../../../../harness/client-preludes.ts';
import { messagesOf } from '../../../../harness/lint.ts';
import { fixesAndSuggestionsOf, messageTextsOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RESEND = 'no-transactional-send-retry';

describe('a flush that fails', () => {
  const produce = (value = 'order'): string => `producer.produce('orders', null, ${value});`;
  const flushing = (work: string): string =>
    rdkafka(`const flush = promisify(producer.flush.bind(producer));
    export async function publish(order, orders) {
      await begin();
      try {
        ${work}
      } catch (error) { await abort().catch(console.warn); throw error; }
      await commit();
    }`);
  const onTimeout = (action: string, test = 'error.code === Kafka.CODES.ERRORS.ERR__TIMED_OUT'): string =>
    flushing(`${produce()}
    try { await flush(500); } catch (error) {
      if (!(${test})) throw error;
      ${action} ${HERE}
    }`);
  const all = `for (const one of orders) ${produce('one')}`;
  const attempts = (first: string): string => `for (let attempt = 1; ; attempt++) { ${HERE}
    ${first} try { await flush(500); break; } catch (error) { if (attempt === 3) throw error; } }`;

  itTellsApart(RESEND, [
    twins('a produce after its timeout', onTimeout, produce(), 'await flush(5000);'),
    ...['error.code === -1', '/timed out/i.test(error.message)'].map((test) =>
      twins(`a produce if ${test}`, (action) => onTimeout(action, test), produce(), ''),
    ),
    twins('a loop around a batch and its flush', flushing, attempts(all), all + attempts('')),
    twins(
      'the second of two records',
      (value) =>
        flushing(`${produce('order.head')} ${produce('order.body')}
      await new Promise((resolve) => producer.flush(500, (error) => { if (error) ${produce(value)} resolve(); })); ${HERE}`),
      'order.body',
      'order.warning',
    ),
  ]);

  it.each([
    [
      'after each record',
      `for (const one of orders) { ${produce('one')} await flush(500).catch(console.warn); }`,
    ],
    [
      'before each record',
      `for (const one of orders) { await flush(500).catch(console.warn); ${produce('one')} }`,
    ],
    [
      'in a loop with an index',
      `for (let i = 0; i < orders.length; i++) { ${produce('orders[i]')} await flush(500).catch(console.warn); }`,
    ],
    [
      'in a loop that repeats one record on purpose',
      `for (let i = 0; i < 10; i++) { ${produce()} await flush(500).catch(console.warn); }`,
    ],
  ])('may be logged %s, because the commit waits for the queue', (_, work) => {
    expect(messageTextsOf(flushing(work))).toEqual([]);
  });

  it('has its own message, and no fix', () => {
    expect(messageTextsOf(onTimeout(produce()))).toMatchInlineSnapshot(`
      [
        "This produces the same records again after \`flush()\` (line 6) has timed out. They are still queued, so the transaction can commit them twice. After a timeout, repeat only the flush, and rethrow if it keeps failing. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.",
      ]
    `);
    expect(fixesAndSuggestionsOf(onTimeout(produce()))).toEqual([]);
  });

  it.each([produce(), 'console.warn(error);'])(
    'gets no autofix for %s behind a flag that its error lacks',
    (action) => {
      const code = flushing(
        `${produce()} try { await flush(500); } catch (error) { if (error.isRetriable) { ${action} } else throw error; }`,
      );

      expect(messagesOf(code, 'program.ts').map(({ fix }) => fix)).toEqual([undefined]);
    },
  );
});
