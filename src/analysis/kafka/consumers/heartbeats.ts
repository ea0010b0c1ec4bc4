/* The `heartbeat()` that a consumer gives its handler. With kafkajs, it rejects during a rebalance. */
import { possibleClients } from '../../../clients/derived-facts.ts';
import { profileOf, type ClientId, type ErrorVariant } from '../../../clients/index.ts';
import { fieldNameOf, ownersOf, type Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';

/** NestJS has it as `context.getHeartbeat()`. */
export const HEARTBEAT_NAMES: readonly string[] = ['heartbeat', 'getHeartbeat'];

/** Whether a promise is the result of the `heartbeat()` in an entry point's argument. */
export const isHeartbeat = (promise: Value): boolean =>
  ownersOf(promise).some((owner) => HEARTBEAT_NAMES.includes(fieldNameOf(owner) ?? '') && isArgument(owner));

/** The error with which `heartbeat()` rejects during a rebalance. Undefined if the client's never does. */
export function rebalanceErrorOf(client: ClientId): ErrorVariant | undefined {
  const profile = possibleClients(client)
    .map(profileOf)
    .find(({ consumer }) => consumer?.heartbeatRejects);
  return profile?.consumerVariants?.find(({ row }) => row === 'RebalanceInProgressException');
}
