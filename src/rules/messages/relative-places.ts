/*
 * ESLint's messages name another file from the linted one, as an import does: `../../libs/bus.js:8`. `check`
 * names every file from the working directory: `libs/bus.js:8`.
 */
import type { Finding, RemoteLocation } from '../../analysis/result.js';
import { relativePath } from '../../support/relative-path.js';

export const placeRelativeTo = <Place extends Partial<RemoteLocation>>(
  folder: string,
  place: Place | undefined,
): Place | undefined =>
  place?.path === undefined ? place : { ...place, file: relativePath(place.path, folder) };

export const findingRelativeTo = (folder: string, finding: Finding): Finding => ({
  ...finding,
  remote: placeRelativeTo(folder, finding.remote),
  remoteCall: placeRelativeTo(folder, finding.remoteCall),
  remoteRelated: placeRelativeTo(folder, finding.remoteRelated),
  endedBy: placeRelativeTo(folder, finding.endedBy),
});
