import { dirname } from 'node:path';
import { CLIENT_PACKAGES } from '../../clients/packages.js';
import { foldersUpTo } from './file-system.js';
import { dependenciesIn } from './manifest.js';

/** The package of the only client that the nearest manifest with a client names. NestJS's transport needs kafkajs beside it. */
export function declaredClientPackage(file: string, root: string): string | undefined {
  const clients = CLIENT_PACKAGES.filter((name) => name !== '@nestjs/microservices');
  const declared = [...foldersUpTo(dirname(file), root)]
    .map((folder) => clients.filter((name) => dependenciesIn(folder).has(name)))
    .find((names) => names.length > 0);
  return declared?.length === 1 ? declared[0] : undefined;
}
