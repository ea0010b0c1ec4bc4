/* The steps of "Add a client" in CONTRIBUTING.md that the compiler cannot ask for. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { profileOf, profiles } from '../../../src/clients/index.ts';
import { CLIENT_PACKAGES } from '../../../src/clients/packages.ts';
import { CLIENT_MODULES } from '../../../src/settings.ts';
import { rulesIn } from '../../harness/lint.ts';

const urlOf = (file: string): URL => new URL(`../../../${file}`, import.meta.url);
const textOf = (file: string): string => readFileSync(urlOf(file), 'utf8');

const IDS = textOf('src/clients/profile.ts').match(/(?<=type ClientId =[^;]*')[\w-]+(?=')/g) ?? [];

/** For each client, a program that sends again in the same transaction. */
const RESENDS: Readonly<Record<string, string>> = {
  kafkajs: `import { Kafka } from 'kafkajs';
    const producer = new Kafka({}).producer({ transactionalId: 'orders' });
    export async function publish(record) {
      const tx = await producer.transaction();
      await tx.send(record).catch(() => tx.send(record));
      await tx.commit();
    }`,
  confluent: `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'orders' });
    export async function publish(record) {
      const tx = await producer.transaction();
      await tx.send(record).catch(() => tx.send(record));
      await tx.commit();
    }`,
  rdkafka: `import Kafka from 'node-rdkafka';
    const producer = new Kafka.Producer({ 'transactional.id': 'orders' });
    export function publish(value, done) {
      producer.beginTransaction(() => {
        try { producer.produce('orders', null, value); } catch { producer.produce('orders', null, value); }
        producer.commitTransaction(done);
      });
    }`,
  platformatic: `import { Producer } from '@platformatic/kafka';
    const producer = new Producer({ idempotent: true, transactionalId: 'orders' });
    export async function publish(record) {
      const tx = await producer.beginTransaction();
      await tx.send(record).catch(() => tx.send(record));
      await tx.commit();
    }`,
};

it('has a profile in `profiles` for each ClientId (steps 2 to 4)', () => {
  expect(profiles.map(({ id }) => id).sort()).toEqual([...IDS].sort());
});

describe.each(profiles)('the client $id', ({ id, label, versions }) => {
  it('is in tests/package.json (step 1)', () => {
    expect(textOf('tests/package.json')).toContain(`"${label}"`);
  });

  it('accepts an abort after a refused commit, unless that commit leaves it stuck (step 3)', () => {
    // The advice for a refused commit is to abort, or for a stuck producer to replace it. There is no third.
    const { abortsAfterFailedCommit, stuckAfterFailedEnd } = profileOf(id).behaviour;

    expect(abortsAfterFailedCommit).toBe(!stuckAfterFailedEnd);
  });

  it('is in CLIENT_PACKAGES and CLIENT_MODULES (step 4)', () => {
    expect(CLIENT_PACKAGES).toContain(label);
    expect(CLIENT_MODULES).toContain(label);
  });

  it('has a test file of its own (step 6)', () => {
    expect(existsSync(urlOf(`tests/unit/clients/${id}.test.ts`))).toBe(true);
  });

  it('has a resend in RESENDS that is reported (step 6)', () => {
    expect(rulesIn(RESENDS[id] ?? '')).toContain('no-transactional-send-retry');
  });

  it.each([
    ['docs/reference/clients.md', [label, ...versions]],
    ['docs/configuration.md', [label]],
  ])('is named in %s (step 7)', (file, words) => {
    expect(words.filter((word) => !textOf(file).includes(word))).toEqual([]);
  });
});

it('follows the transaction that a method with `passes` gives to its callback', () => {
  const members = profileOf('kafkajs').types['producer']?.members ?? {};
  const code = `import { Kafka } from 'kafkajs';
    const producer = new Kafka({}).producer({ transactionalId: 'orders' });
    export const publish = (record) => producer.inTransaction((tx) => tx.send(record).catch(() => tx.send(record)));`;

  Object.assign(members, { inTransaction: { is: 'method', style: 'promise', passes: 'transaction' } });
  try {
    expect(rulesIn(code)).toContain('no-transactional-send-retry');
  } finally {
    Reflect.deleteProperty(members, 'inTransaction');
  }
});
