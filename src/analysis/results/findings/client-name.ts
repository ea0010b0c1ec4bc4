import { dirname } from 'node:path';
import { profileOf, type ClientId } from '../../../clients/index.ts';
import { foldersUpTo } from '../../project/file-system.ts';
import { dependenciesIn } from '../../project/resolution/manifest.ts';

/**
 * The name of the client that a file uses. Confluent's package has the API of node-rdkafka too, so the
 * nearest package.json with either of them decides.
 */
export function clientNameIn(file: string, client: ClientId): string {
  const { label, alsoExportedBy } = profileOf(client);
  if (!alsoExportedBy) return label;
  const packages = [label, profileOf(alsoExportedBy).label];
  const declared = [...foldersUpTo(dirname(file))].flatMap((folder) =>
    packages.filter((name) => dependenciesIn(folder).has(name)),
  );
  return declared[0] ?? label;
}
