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

/** Whether an installed package uses a client at run time. */
export const wrapsClient = (folder: string): boolean =>
  manifestMentionsKafka(folder) &&
  ['dependencies', 'peerDependencies', 'optionalDependencies']
    .flatMap((field) => Object.entries(fieldsOf(manifestIn(folder)?.[field]) ?? {}))
    .some(
      ([name, range]) => name !== NEST_TRANSPORT && (isClientPackage(name) || isClientPackage(String(range))),
    );

/** Whether the manifest of an installed package allows that it is a wrapper. `isWrapper` in installed-wrappers.ts decides. */
export const mayWrapClient = (folder: string): boolean =>
  wrapsClient(folder) ||
  (!/[\\/]@nestjs[\\/][^\\/]+$/.test(folder) && [...dependenciesIn(folder).keys()].some(isClientPackage));
