import { dirname } from 'node:path';
import { mentionsKafka } from '../name-guesses/kafka.ts';
import { CLIENT_PACKAGES } from '../../clients/packages.ts';
import { foldersUpTo } from './file-system.ts';
import { dependenciesIn, hasRunTimeDependencies } from './resolution/manifest.ts';

/** The clients in the nearest manifest that names any. */
function declaredClients(file: string, root: string): readonly string[] {
  // NestJS's transport is no client by itself: it needs kafkajs beside it.
  const clients = CLIENT_PACKAGES.filter((name) => name !== '@nestjs/microservices');
  const declared = [...foldersUpTo(dirname(file), root)]
    .map((folder) => clients.filter((name) => dependenciesIn(folder).has(name)))
    .find((names) => names.length > 0);
  return declared ?? [];
}

/** The package of the only client that the nearest manifest with a client names. */
export function declaredClientPackage(file: string, root: string): string | undefined {
  const declared = declaredClients(file, root);
  return declared.length === 1 ? declared[0] : undefined;
}

/** What a file runs with: a client, another package named after Kafka, others only, or nothing listed. */
export type Dependencies = 'client' | 'unidentified' | 'other' | 'none';

/** @param root - Undefined if no other file may be read. The result is then `other`. */
export function dependenciesAround(file: string, root: string | undefined): Dependencies {
  if (root === undefined) return 'other';
  if (declaredClients(file, root).length > 0) return 'client';
  const folders = [...foldersUpTo(dirname(file), root)];
  if (!folders.some(hasRunTimeDependencies)) return 'none';
  const names = folders.flatMap((folder) => [...dependenciesIn(folder).keys()]);
  return names.some(mentionsKafka) ? 'unidentified' : 'other';
}
