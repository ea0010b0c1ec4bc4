/* What the package.json of an installed package says about its use of a client. */
import { readFileSync } from 'node:fs';
import { isClientPackage } from '../../clients/packages.js';
import { fieldsOf } from './config-file.js';
import { observed } from './epoch.js';
import { dependenciesIn, manifestIn } from './manifest.js';

/** Many packages depend on this for transports other than Kafka. */
export const NEST_TRANSPORT = '@nestjs/microservices';

/** Rules out most packages with one read. A project may have hundreds, and every client has "kafka" in its name. */
const manifestMentionsKafka = observed((folder): boolean => {
  try {
    return readFileSync(`${folder}/package.json`, 'utf8').includes('kafka');
  } catch {
    return false;
  }
}, String);

/** The names under which one field of a manifest lists clients. */
const clientsIn = (folder: string, field: string): string[] =>
  Object.entries(fieldsOf(manifestIn(folder)?.[field]) ?? {})
    .filter(([name, range]) => isClientPackage(name) || isClientPackage(String(range)))
    .map(([name]) => name)
    .filter((name) => name !== NEST_TRANSPORT);

/** Whether an installed package may use a client at run time. */
export const wrapsClient = (folder: string): boolean =>
  manifestMentionsKafka(folder) &&
  ['dependencies', 'peerDependencies', 'optionalDependencies'].some(
    (field) => clientsIn(folder, field).length > 0,
  );

/** Whether a package cannot work without a client. A framework with many transports lists its client as optional. */
export function requiresClient(folder: string): boolean {
  const peers = fieldsOf(manifestIn(folder)?.['peerDependenciesMeta']);
  const optional = clientsIn(folder, 'optionalDependencies');
  return [...clientsIn(folder, 'dependencies'), ...clientsIn(folder, 'peerDependencies')].some(
    (name) => !optional.includes(name) && fieldsOf(peers?.[name])?.['optional'] !== true,
  );
}

/** Whether the manifest of an installed package allows that it is a wrapper. `isWrapper` in installed-wrappers.ts decides. */
export const mayWrapClient = (folder: string): boolean =>
  wrapsClient(folder) ||
  (!/[\\/]@nestjs[\\/][^\\/]+$/.test(folder) && [...dependenciesIn(folder).keys()].some(isClientPackage));
