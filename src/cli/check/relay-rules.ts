/* What `check` says once for all reports that tell a relay or a job to replace its producer, or to exit. */
import { canResumeCommit } from '../../clients/derived-facts.ts';
import { profileOf, type ClientId } from '../../clients/index.ts';
import { RESUMABLE_TESTS } from '../../rules/messages/error-spelling.ts';

export const HOW_TO_RELAY =
  'A relay or a job sends the records of a failed transaction again in its next run:';

function repeatCommitRule(client: ClientId): string[] {
  const test = RESUMABLE_TESTS[client];
  if (test === undefined || !canResumeCommit(client)) return [];
  const { label, behaviour } = profileOf(client);
  const name = behaviour.followsKipHandling ? "the Java client's API" : label;
  return [
    `With ${name}, repeat a failed commit a few times if \`${test}\`, before you abort or give up. It may have succeeded.`,
  ];
}

export const relayRules = (clients: readonly ClientId[]): string[] => [
  ...[...new Set(clients)].flatMap(repeatCommitRule),
  'Check the size of each record, and set an oversized one aside. It would fail again in every run.',
];
