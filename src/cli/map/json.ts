import { withVisibleControls } from '../terminal/control-characters.ts';
import { SCHEMA_VERSION, type HandlingMap, type MapStep } from './handling-map.ts';
import { totalsOf } from './totals.ts';

/** The steps that schema 1 spells differently. */
const STEPS_IN_SCHEMA: ReadonlyMap<unknown, object> = new Map<MapStep['kind'], object>([
  ['passes-on', { kind: 'hands-on' }],
  ['rewinds', { kind: 'replays', rewinds: true }],
  ['unhandled', { kind: 'unheard' }],
]);

/**
 * Maps as JSON, as docs/handling-map.schema.json describes it.
 *
 * Schema 1 gains no verdicts or kinds of steps. A suppressed cell is therefore written as an open one with
 * `suppressed: true`, and a rewind as a replay with `rewinds: true`.
 */
export function jsonText(maps: readonly HandlingMap[], version: string): string {
  const { files, transactions, cells, reports, suppressedReports } = totalsOf(maps);
  const { suppressed, ...counts } = cells;
  const totals = {
    files,
    transactions,
    cells: { ...counts, open: counts.open + suppressed },
    reports,
    suppressed: { cells: suppressed, reports: suppressedReports },
  };
  const complete = maps.every((map) => map.complete);
  const json = JSON.stringify(
    { schema: SCHEMA_VERSION, version, complete, totals, files: maps },
    inSchema,
    2,
  );
  // JSON.stringify escapes only the C0 controls; the \uXXXX form of the others parses to the same string.
  return `${json.split('\n').map(withVisibleControls).join('\n')}\n`;
}

function inSchema(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if ('verdict' in value && value.verdict === 'suppressed') {
    return { ...value, verdict: 'open', suppressed: true };
  }
  return 'kind' in value ? { ...value, ...STEPS_IN_SCHEMA.get(value.kind) } : value;
}
