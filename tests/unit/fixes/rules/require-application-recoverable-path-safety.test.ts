import { describe, expect, it } from 'vitest';
import {
  CONFLUENT,
  consumed,
  CONSUMER,
  inTransaction,
  KAFKAJS,
  supervised,
  WRITE,
} from '../../../harness/fix-preludes.ts';
import { onlyOfferOf } from '../../../harness/fixes/first-offer.ts';
import { inSupervisedTransaction, itFixesOnly } from '../../../harness/fixes/variations.ts';
import { offersOf } from '../../../harness/offered.ts';

describe('a swallowed error in eachMessage is rethrown', () => {
  const run = (work = 'await write(m);'): string =>
    `export async function run(m) { try { ${work} } catch (e) { console.error(e); } }`;
  const replacing = (work: string): string => `${KAFKAJS}\n${run(work).replace('export ', '')}
    ${CONSUMER}.run({ async eachMessage(m) { try { await run(m); } catch (e) { producer = make(); throw e; } } });`;
  const offer = (code: string): string | string[] =>
    onlyOfferOf('require-application-recoverable-path', code);

  it('by a suggestion where an abort leaves the sequence numbers right', () => {
    expect(offer(`${CONFLUENT}\n${WRITE}\n${consumed(run())}`)).toEqual([
      'Rethrow `e`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
    ]);
  });

  it('where the transaction carries the offsets only if the process ends', () => {
    const code = replacing(`const tx = await producer.transaction();
      try { await tx.send(m); await tx.sendOffsets(m); } catch (e) { await undo(tx); throw e; }
      await tx.commit();`);

    expect(offer(code)).toEqual([]);
    const exiting = code.replace('producer = make(); throw e;', 'process.exit(1);');

    expect(offersOf(exiting, 'program.ts', /recoverable-path/)[0]?.output).toContain(
      'console.error(e); throw e;',
    );
  });

  it('by a suggestion where kafkajs would drop the redelivered record', () => {
    expect(offer(`${KAFKAJS}\n${consumed(run())}`)).toEqual([
      'Rethrow `e`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
    ]);
  });

  it('not at all where a new producer would repeat a commit that may have succeeded', () => {
    expect(offer(replacing('await write(m);'))).toEqual([]);
  });

  it.each([
    ['does not parse', 'await write(JSON.parse(m.value));'],
    ['is invalid', "if (!m.key) throw new Error('no key'); await write(m);"],
  ])('not at all where the handler skips a record that %s', (_, work) => {
    expect(offer(`${KAFKAJS}\n${consumed(run(work))}`)).toEqual([]);
  });
});

describe('a handler that passes the work on gets no rethrow', () => {
  it('after a dead-letter send', () => {
    const code = `${KAFKAJS}
    const plain = kafka.producer();
    export async function run(m) {
      try { await write(JSON.parse(m.value)); } catch (e) { await plain.send({ topic: 'dead', messages: [m] }); }
    }`;

    expect(onlyOfferOf('require-application-recoverable-path', code)).toEqual([]);
  });

  const offer = (handler: string): string | string[] =>
    onlyOfferOf(
      'no-commit-after-failed-send',
      `${KAFKAJS}
      const park = (m) => library.store(m);
      ${inTransaction(`try { await tx.send(m); } catch (e) { ${handler} }`)}`,
    );

  it.each(['await park(m);', 'o.sendStatus(503);'])('after %s', (handler) => {
    expect(offer(handler)).toEqual([]);
  });

  it('unlike one that only cleans up', () => {
    expect(offer('library.lock.release();')).toEqual([expect.stringMatching(/^Rethrow `e`\./)]);
  });
});

describe('throwing on what a handler of a record has written down', () => {
  const program = (work: string): string => `${CONFLUENT}
${WRITE}
    ${CONSUMER}.run({ eachMessage });
    async function eachMessage({ message }) {
      try { ${work} } catch (error) { console.error('skipped', error); }
    }`;

  itFixesOnly('require-application-recoverable-path', program, {
    suggested: [[`await write([message]);`]],
    unsafe: [
      [`const value = message.value.toString(); await write([{ value }]);`],
      [`const order = JSON.parse(message.value); await write([order]);`],
      [`if (!message.key) throw new Error('no key'); await write([message]);`],
    ],
  });
});

describe('throwing on where others depend on its not being thrown', () => {
  const program = (work: string, use: string): string => `${KAFKAJS}
    function validate(m) { if (!m.key) throw new Error('no key'); }
    const keyOf = (m) => m.key;
    async function flush(m) { try { ${work} } catch (e) { console.error(e); } }
    let tail = Promise.resolve();
    ${supervised(`export async function run(m) { ${use} }`)}`;

  itFixesOnly('require-application-recoverable-path', program, {
    suggested: [['await write(m);', 'await flush(m);']],
    unsafe: [
      ['keyOf(m); await write(m);', 'await flush(m);'],
      ['validate(m); await write(m);', 'await flush(m);'],
      ['const value = await library.registry.decode(m); await write(value);', 'await flush(m);'],
      ['await write(m);', 'tail = tail.then(flush); return tail;'],
    ],
  });
});

describe('throwing on where a record may be refused inside of the transaction', () => {
  itFixesOnly(
    'require-application-recoverable-path',
    (value) => `${CONFLUENT}
      ${CONSUMER}.run({ eachMessage });
    async function eachMessage({ message }) {
        try {
          await producer.transaction();
          await producer.send({ topic: 't', messages: [{ value: ${value} }] });
          await producer.commit();
        } catch (e) { console.error(e); await undo(producer); }
      }`,
    { suggested: [['message.value']], unsafe: [['JSON.parse(message.value).id']] },
  );
  itFixesOnly(
    'no-commit-after-failed-send',
    (record) =>
      `${KAFKAJS}\n${inSupervisedTransaction(`for (const one of m) try { await tx.send(${record}); } catch (e) { console.warn(e); }`)}`,
    { suggested: [['one']], unsafe: [['classify(one)']] },
  );
});
