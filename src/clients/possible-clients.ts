/*
 * What advice and fixes must allow for. A producer of unknown origin may belong to any client that has its
 * API.
 */
import { profileOf, type ClientId } from './index.js';

const possibleClients = (client: ClientId): readonly ClientId[] =>
  client === 'kafkajs-like' ? ['kafkajs', 'confluent'] : [client];

/** Whether the producer can lose its next record, or refuse it, after a failed send and an abort. */
export const breaksOnFailedSend = (client: ClientId): boolean =>
  possibleClients(client).some((id) => profileOf(id).behaviour.reusableAfterFailedSend !== 'always');

/** Whether the producer is unusable after any failed commit or abort. */
export const breaksOnFailedEnd = (client: ClientId): boolean =>
  possibleClients(client).some((id) => profileOf(id).behaviour.stuckAfterFailedEnd);
