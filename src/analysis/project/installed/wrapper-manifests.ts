/* What the package.json of an installed package says about its use of a client. */
import { readFileSync } from 'node:fs';
import { CLIENT_PACKAGES, isClientPackage } from '../../../clients/packages.ts';
import { fieldsOf } from '../resolution/config-file.ts';
import { observed } from '../snapshot.ts';
import { dependenciesIn, manifestIn, manifestProblemIn } from '../resolution/manifest.ts';

/** Many packages depend on this for transports other than Kafka. */
export const NEST_TRANSPORT = '@nestjs/microservices';

/**
 * The text of a manifest that mentions Kafka, as every client's name does. This rules out most packages
 * without parsing.
 */
const textWithKafka = observed((folder): string => {
  try {
    const text = readFileSync(`${folder}/package.json`, 'utf8');
    return text.includes('kafka') ? text : '';
  } catch {
    return '';
  }
}, String);

/** Whether the manifest of an installed package is invalid, and names a client. */
export const hasInvalidManifest = (folder: string): boolean =>
  CLIENT_PACKAGES.some((name) => name !== NEST_TRANSPORT && textWithKafka(folder).includes(`"${name}"`)) &&
  manifestProblemIn(folder) !== undefined;

/** The names under which one field of a manifest lists clients. */
const clientsIn = (folder: string, field: string): string[] =>
  Object.entries(fieldsOf(manifestIn(folder)?.[field]) ?? {})
    .filter(([name, range]) => isClientPackage(name) || isClientPackage(String(range)))
    .map(([name]) => name)
    .filter((name) => name !== NEST_TRANSPORT);

/** Whether an installed package may use a client at run time. */
export const wrapsClient = (folder: string): boolean =>
  textWithKafka(folder) !== '' &&
  (hasInvalidManifest(folder) ||
    ['dependencies', 'peerDependencies', 'optionalDependencies'].some(
      (field) => clientsIn(folder, field).length > 0,
    ));

/**
 * Whether a package cannot work without a client. A framework with many transports lists its client as
 * optional.
 */
export function requiresClient(folder: string): boolean {
  const peers = fieldsOf(manifestIn(folder)?.['peerDependenciesMeta']);
  const optional = clientsIn(folder, 'optionalDependencies');
  return [...clientsIn(folder, 'dependencies'), ...clientsIn(folder, 'peerDependencies')].some(
    (name) => !optional.includes(name) && fieldsOf(peers?.[name])?.['optional'] !== true,
  );
}

/**
 * Whether the manifest of an installed package allows that it is a wrapper. Outside `@nestjs`, any dependency
 * on a client or on NestJS's transport is enough, even for development. `isWrapper` then decides.
 */
export const mayWrapClient = (folder: string): boolean =>
  wrapsClient(folder) ||
  (!/[\\/]@nestjs[\\/][^\\/]+$/.test(folder) && [...dependenciesIn(folder).keys()].some(isClientPackage));
