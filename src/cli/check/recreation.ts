/* What `check` says once for all reports that ask for a new producer. The recipes have the code. */
import type { Finding } from '../../analysis/result.ts';
import { closeMethodOf } from '../../clients/derived-facts.ts';
import type { ClientId } from '../../clients/index.ts';
import type { ProducerApi } from './result.ts';
import type { Remedy } from '../../rules/messages/remedies.ts';

/** The heading of the rules below, with the verbs of the clients that the reports are about. */
export function howToRecreate(apis: readonly ProducerApi[]): string {
  const close = [...new Set(apis.map(closeMethodOf))].sort().join(' or ');
  return `To replace a producer, ${close} it in a \`catch\`, clear its variable even if that fails, and create one in the next call:`;
}

export const RECREATION_RULES: readonly string[] = [
  'Create it, connect or initialise it, and begin the transaction inside the `try` of that `catch`, because each of these can fail too.',
  'Give each producer one queue for all of its callers, and let a timer skip ticks until its whole run has ended.',
  'On shutdown, refuse new calls, and wait for the rest before you close the producer.',
  'A failed commit may have succeeded, so sending its records again with the new producer can duplicate them.',
];

/** Added if a report tells a consumer to exit. A helper's own report cannot know that a consumer calls it. */
export const EXIT_IN_CONSUMER =
  'If a consumer that is told to exit uses the same producer, exit instead of replacing it.';

const PRODUCER_APIS: Readonly<Record<ClientId, ProducerApi>> = {
  kafkajs: 'kafkajs',
  'kafkajs-like': 'kafkajs',
  confluent: 'kafkajs',
  rdkafka: 'rdkafka',
  platformatic: 'platformatic',
  'kip-1050': 'kip-1050',
};

export const producerApiOf = (client: ClientId): ProducerApi => PRODUCER_APIS[client];

/**
 * The API of the producer that the help of a finding asks a publisher to recreate. The rules above are not
 * for a consumer, which must also go back to its committed offsets, nor for a runner, which follows them.
 */
export const apiToRecreate = (
  { client, isInConsumer, hasRunner }: Finding,
  remedies: readonly Remedy[],
): ProducerApi | undefined =>
  remedies.includes('recreate') && !isInConsumer && !hasRunner ? producerApiOf(client) : undefined;
