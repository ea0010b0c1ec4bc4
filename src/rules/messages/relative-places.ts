/*
 * ESLint's messages name another file from the linted one, as an import does: `../../libs/bus.js:8`. `check`
 * names every file from the working directory: `libs/bus.js:8`.
 */
import { basename } from 'node:path';
import type { Finding, RemoteLocation } from '../../analysis/result.ts';
import { relativePath } from '../../support/relative-path.ts';

export const placeRelativeTo = <Place extends Partial<RemoteLocation>>(
  folder: string,
  place: Place | undefined,
): Place | undefined =>
  place?.path === undefined ? place : { ...place, file: relativePath(place.path, folder) };

type PlaceChange = <Place extends Partial<RemoteLocation>>(place: Place | undefined) => Place | undefined;

const withPlaces = (finding: Finding, change: PlaceChange): Finding => ({
  ...finding,
  remote: change(finding.remote),
  remoteCall: change(finding.remoteCall),
  remoteRelated: change(finding.remoteRelated),
  swallowedBy: change(finding.swallowedBy),
});

export const findingRelativeTo = (folder: string, finding: Finding): Finding =>
  withPlaces(finding, (place) => placeRelativeTo(folder, place));

/** Names other files without their folders, for a message that would be too long otherwise. */
export const withFileNamesOnly = (finding: Finding): Finding =>
  withPlaces(finding, (place) =>
    place?.file === undefined ? place : { ...place, file: basename(place.file) },
  );
