import { describe } from 'vitest';
import { CONFLUENT, itLeavesAlone, itReports, RDKAFKA } from './variations.js';

const DIE = 'const die = (error) => { console.error(error); process.exit(1); };';

describe('a transaction that one call begins for another one to commit', () => {
  const program = (code: string) => `${RDKAFKA}\n${DIE}\n${code}`;
  const COMMITS = 'export const onRevoke = () => commit().catch(die);';

  itLeavesAlone(program, [
    [`export const onAssign = () => begin().catch(die); ${COMMITS}`],
    [`${COMMITS} export const onAssign = () => begin().catch(die);`],
    ['export async function roll() { try { await commit(); await begin(); } catch (error) { die(error); } }'],
  ]);
  itReports('require-transaction-end', program, [
    // Nobody commits it.
    ['export const onAssign = () => begin().catch(die);'],
    // What commits has begun its own.
    [
      'export const onAssign = () => begin().catch(die); export async function mark() { await begin(); await commit(); }',
    ],
    // What is committed later is of another producer.
    [
      `export const onAssign = () => begin().catch(die);
      const other = new Kafka.Producer({ 'transactional.id': 'other' });
      export const onRevoke = () => other.commitTransaction((error) => { if (error) die(error); });`,
    ],
    // After a failed send it has to be aborted.
    [`export async function write(value) { await begin(); producer.produce('t', null, value); } ${COMMITS}`],
    // The next turn comes before the later call.
    [`export async function open(keys) { for (const key of keys) await begin().catch(die); } ${COMMITS}`],
  ]);
});

describe('a transaction that each batch commits and begins anew', () => {
  itLeavesAlone(
    (code) => `${CONFLUENT}\n${DIE}\n${code}`,
    [
      [
        `export async function main(consumer: KafkaJS.Consumer) {
          let tx = await producer.transaction();
          await consumer.run({ eachBatch: async ({ batch }) => {
            try {
              await tx.send({ topic: 't', messages: batch.messages });
              await tx.commit();
              tx = await producer.transaction();
            } catch (error) { die(error); }
          } });
        }`,
      ],
      [
        `const producers = new Map<number, KafkaJS.Producer>();
        export function add(kafka: KafkaJS.Kafka, partition: number) {
          producers.set(partition, kafka.producer({ 'transactional.id': String(partition) }));
        }
        export async function roll(partition: number) {
          const own = producers.get(partition)!;
          await own.commit();
          await own.transaction();
        }`,
      ],
    ],
  );
});

describe('a timer that commits and begins anew', () => {
  const program = (code: string) => `${RDKAFKA}\n${DIE}\nawait begin();\n${code}`;

  itLeavesAlone(program, [
    ['setInterval(() => { commit().then(() => begin()).catch(die); }, 1000);'],
    ['setInterval(() => { commit().then(begin).catch((error) => { process.exit(1); }); }, 1000);'],
    ['setInterval(async () => { try { await commit(); await begin(); } catch (e) { die(e); } }, 1000);'],
  ]);
  itReports('no-floating-transaction-call', program, [
    // It goes on without waiting.
    ['setInterval(() => { commit().then(begin).catch(die); library.rolled(); }, 1000);'],
    // Nobody hears of a failure.
    ['setInterval(() => { commit().then(begin); }, 1000);'],
  ]);
  itReports('require-transaction-end', (code) => `${RDKAFKA}\n${DIE}\n${code}`, [
    ['setInterval(() => { begin().catch(die); }, 1000);'],
    // What it commits it has begun itself.
    [
      'setInterval(async () => { try { await begin(); if (library.idle) return; await commit(); } catch (e) { die(e); } }, 1000);',
    ],
  ]);
});
