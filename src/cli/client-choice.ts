/*
 * Chooses the client of a runner or a recipe, and the package that it imports, by `--client` and the
 * project's package.json.
 */
import path from 'node:path';
import { profileOf } from '../clients/index.ts';
import { forksOf } from '../clients/forks.ts';
import { foldersUpTo, isFile } from '../analysis/project/file-system.ts';
import { dependenciesIn, manifestIn, manifestProblemIn } from '../analysis/project/resolution/manifest.ts';
import { repositoryOf } from './paths.ts';
import { RECIPE_CLIENTS, type RecipeClient } from './recipes.ts';
import { UsageError } from './usage-error.ts';

const withForks = (name: string): readonly string[] => [name, ...forksOf(name)];

/** The packages of each client. The printed modules import the first. */
const PACKAGES: Readonly<Record<RecipeClient, readonly string[]>> = {
  kafkajs: withForks('kafkajs'),
  confluent: withForks('@confluentinc/kafka-javascript'),
  rdkafka: [...withForks('node-rdkafka'), '@platformatic/rdkafka'],
  platformatic: withForks('@platformatic/kafka'),
  // Any wrapper can have the Java client's API, so only `--client` selects it.
  'kip-1050': [],
};

export const PACKAGED_CLIENTS = RECIPE_CLIENTS.filter((client) => PACKAGES[client].length > 0);

export interface ClientChoice {
  readonly client: RecipeClient;
  /** Undefined if the printed module imports no client. */
  readonly imported?: {
    /** The package that the module imports as it was built. */
    readonly original: string;
    /** The package that the project has in its place. */
    readonly installed: string;
  };
}

function clientPackagesIn(folder: string): readonly string[] {
  const problem = manifestProblemIn(folder);
  if (problem !== undefined) {
    throw new UsageError(`Cannot read ${path.join(folder, 'package.json')}: ${problem}`);
  }
  return PACKAGED_CLIENTS.flatMap((client) => PACKAGES[client]).filter((name) =>
    dependenciesIn(folder).has(name),
  );
}

/** The clients' packages in the nearest package.json that has any. */
function clientPackagesAt(start: string): readonly string[] {
  const folder = [...foldersUpTo(start, repositoryOf(start))].find(
    (candidate) => clientPackagesIn(candidate).length > 0,
  );
  return folder === undefined ? [] : clientPackagesIn(folder);
}

/** The clients in the nearest package.json that has any. One that cannot be read has none. */
export const clientsAt = (start: string): RecipeClient[] =>
  [...foldersUpTo(start, repositoryOf(start))]
    .map((folder) =>
      PACKAGED_CLIENTS.filter((client) => PACKAGES[client].some((name) => dependenciesIn(folder).has(name))),
    )
    .find((clients) => clients.length > 0) ?? [];

function clientOf(
  asked: string | undefined,
  offered: readonly RecipeClient[],
  packages: readonly string[],
): RecipeClient {
  const matching = offered.filter((client) =>
    asked === undefined ? PACKAGES[client].some((name) => packages.includes(name)) : client === asked,
  );
  const [only, ...others] = matching;
  if (only !== undefined && others.length === 0) return only;

  if (only !== undefined) {
    const problem = `package.json has several Kafka clients: ${packages.join(', ')}.`;
    throw new UsageError(`${problem} Pass --client ${matching.join('|')}.`);
  }
  const problem =
    asked === undefined ? 'Found no Kafka client in package.json.' : `Unknown client '${asked}'.`;
  throw new UsageError(`${problem} Pass --client ${offered.join('|')}.`);
}

/** @param offered - The clients for which the command has a module. */
export function chooseClient(
  asked: string | undefined,
  offered: readonly RecipeClient[],
  cwd: string,
): ClientChoice {
  const packages = clientPackagesAt(path.resolve(cwd));
  const client = clientOf(asked, offered, packages);
  const [original] = PACKAGES[client];
  if (original === undefined) return { client };

  // The project may have this API through another client's package, as rdkafka's through Confluent's.
  const { alsoExportedBy } = profileOf(client);
  const usable = [...PACKAGES[client], ...(alsoExportedBy ? withForks(profileOf(alsoExportedBy).label) : [])];
  const installed = usable.find((name) => packages.includes(name)) ?? original;
  return { client, imported: { original, installed } };
}

/** The flag for a project without TypeScript. Undefined if it has TypeScript, or has no package.json. */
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
