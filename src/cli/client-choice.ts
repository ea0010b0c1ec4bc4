/*
 * Chooses the client of a runner or a recipe, and the package that it imports, by `--client` and the
 * project's package.json.
 */
import path from 'node:path';
import { profileOf } from '../clients/index.js';
import { forksOf } from '../clients/forks.js';
import { foldersUpTo, isFile } from '../analysis/project/file-system.js';
import { dependenciesIn, manifestIn, manifestProblemIn } from '../analysis/project/resolution/manifest.js';
import { repositoryOf } from './paths.js';
import { UsageError } from './usage-error.js';

const withForks = (name: string): readonly [string, ...string[]] => [name, ...forksOf(name)];

/** The packages of each client that has a runner and recipes. The printed modules import the first. */
const PACKAGES = {
  kafkajs: withForks('kafkajs'),
  confluent: withForks('@confluentinc/kafka-javascript'),
  rdkafka: [...withForks('node-rdkafka'), '@platformatic/rdkafka'],
  platformatic: withForks('@platformatic/kafka'),
} as const;

export type Client = keyof typeof PACKAGES;

export const CLIENTS = Object.keys(PACKAGES) as Client[];

export interface ClientChoice {
  readonly client: Client;
  /** The package that the printed module imports. */
  readonly original: string;
  /** The package that the project has in its place. */
  readonly installed: string;
}

function clientPackagesIn(folder: string): readonly string[] {
  const problem = manifestProblemIn(folder);
  if (problem !== undefined) {
    throw new UsageError(`Cannot read ${path.join(folder, 'package.json')}: ${problem}`);
  }
  return CLIENTS.flatMap((client) => PACKAGES[client]).filter((name) => dependenciesIn(folder).has(name));
}

/** The clients' packages in the nearest package.json that has any. */
function clientPackagesAt(start: string): readonly string[] {
  const folder = [...foldersUpTo(start, repositoryOf(start))].find((one) => clientPackagesIn(one).length > 0);
  return folder === undefined ? [] : clientPackagesIn(folder);
}

/** The clients in the nearest package.json that has any. One that cannot be read has none. */
export const clientsAt = (start: string): Client[] =>
  [...foldersUpTo(start, repositoryOf(start))]
    .map((folder) =>
      CLIENTS.filter((client) => PACKAGES[client].some((name) => dependenciesIn(folder).has(name))),
    )
    .find((clients) => clients.length > 0) ?? [];

function clientOf(asked: string | undefined, packages: readonly string[]): Client {
  const matching = CLIENTS.filter((client) =>
    asked === undefined ? PACKAGES[client].some((name) => packages.includes(name)) : client === asked,
  );
  const [only, ...others] = matching;
  if (only !== undefined && others.length === 0) return only;
  const problem =
    asked !== undefined
      ? `Unknown client '${asked}'.`
      : only === undefined
        ? 'Found no Kafka client in package.json.'
        : `package.json has several Kafka clients: ${packages.join(', ')}.`;
  throw new UsageError(`${problem} Pass --client ${(only === undefined ? CLIENTS : matching).join('|')}.`);
}

export function chooseClient(asked: string | undefined, cwd: string): ClientChoice {
  const packages = clientPackagesAt(path.resolve(cwd));
  const client = clientOf(asked, packages);
  const [original] = PACKAGES[client];
  const { alsoExportedBy } = profileOf(client);
  const usable = [...PACKAGES[client], ...(alsoExportedBy ? withForks(profileOf(alsoExportedBy).label) : [])];
  return { client, original, installed: usable.find((name) => packages.includes(name)) ?? original };
}

/**
 * The flag that suits a project with no sign of TypeScript. Undefined in any other, and outside a package.
 */
export function javaScriptFlagAt(cwd: string): '--js' | '--cjs' | undefined {
  const start = path.resolve(cwd);
  const folders = [...foldersUpTo(start, repositoryOf(start))];
  const hasTypeScript = folders.some(
    (folder) => isFile(path.join(folder, 'tsconfig.json')) || dependenciesIn(folder).has('typescript'),
  );
  const manifest = folders.map(manifestIn).find(Boolean);
  if (hasTypeScript || !manifest) return undefined;
  return manifest['type'] === 'module' ? '--js' : '--cjs';
}
