/* What a run has reached in all files, as plain data, so that `check` can compare the runs of different files. */
import { userSite } from '../checks/places.js';
import { lineKeyOf } from './line-key.js';
import type { Footprint } from './result.js';
import type { Run } from './run-checks.js';

export function footprintOf({ operations, fates, coverage }: Run): Footprint {
  const begins = [...operations.values()].flatMap(({ site, table }) =>
    table.operation === 'begin' ? site.chain.map(({ at }) => lineKeyOf(at)) : [],
  );
  const commits = [...coverage.entries].flatMap(([entry, { calls }]) => {
    const isKept = new Map<string, boolean>();
    for (const { faults, fate } of fates.filter((record) => record.entry === entry))
      for (const { site } of faults.filter(({ call }) => call?.table.operation === 'commit')) {
        const commit = lineKeyOf(userSite(site).at);
        isKept.set(commit, fate === 'kept' || fate === 'closed' || isKept.get(commit) === true);
      }
    const imported = [...calls].flatMap(({ at }) => (at.file === entry.at.file ? [] : lineKeyOf(at)));
    return Array.from(isKept, ([commit, kept]) => ({
      commit,
      entry: lineKeyOf(entry.at),
      imported,
      isKept: kept,
    }));
  });
  return { begins: new Set(begins), commits };
}
