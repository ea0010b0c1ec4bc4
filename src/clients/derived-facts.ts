/* Facts about a client that follow from the fields of its profile. */
import { membersOf, methodsOf, profileOf, variantsInAnyStyle, type ClientId } from './index.ts';

/** Whether a producer is known only by its methods, so that its package and its settings are unknown. */
export const isUnidentified = (client: ClientId): boolean => profileOf(client).versions.length === 0;

/** The clients that a producer may belong to. Advice and fixes must allow for the worst of them. */
export const possibleClients = (client: ClientId): readonly ClientId[] =>
  profileOf(client).standsFor ?? [client];

/** Whether the producer can lose its next record, or refuse it, after a failed send and an abort. */
export const breaksOnFailedSend = (client: ClientId): boolean =>
  possibleClients(client).some((id) => profileOf(id).behaviour.reusableAfterFailedSend !== 'always');

/** Whether the producer is unusable after any failed commit or abort. */
export const breaksOnFailedEnd = (client: ClientId): boolean =>
  possibleClients(client).some((id) => profileOf(id).behaviour.stuckAfterFailedEnd);

/** Whether a commit that has timed out can be called again. */
export const canResumeCommit = (client: ClientId): boolean =>
  !breaksOnFailedEnd(client) && profileOf(client).behaviour.resumesCommit;

/** Whether an abort that has timed out can be called again. */
export const canResumeAbort = (client: ClientId): boolean =>
  !breaksOnFailedEnd(client) && profileOf(client).behaviour.resumesAbort;

/** The name of the method that closes a producer: `close` or `disconnect`. */
export const closeMethodOf = (client: ClientId): string => methodsOf(client, 'close')[0]?.name ?? 'close';

/** Whether a commit gives its error only to a callback. */
export const commitsWithCallback = (client: ClientId): boolean =>
  membersOf(client).some(
    ({ member }) => member.is === 'method' && member.operation === 'commit' && member.style === 'callback',
  );

/** Whether a send can be refused because a local queue is full. */
export const hasSendQueue = (client: ClientId): boolean =>
  variantsInAnyStyle(client, 'send').some(({ beforeSend }) => beforeSend);
