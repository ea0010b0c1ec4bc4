import { withVisibleControls } from './control-characters.js';
import { SCHEMA_VERSION, type HandlingMap } from './handling-map.js';
import { totalsOf } from './phrases.js';

/**
 * Maps as JSON, as docs/handling-map.schema.json describes it.
 *
 * Schema 1 has four verdicts and may only gain fields, so a suppressed cell is written as an open one with `suppressed: true`.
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
  const json = JSON.stringify({ schema: SCHEMA_VERSION, version, totals, files: maps }, inSchema, 2);
  // JSON.stringify escapes only the C0 controls; the \uXXXX form of the others parses to the same string.
  return `${json.split('\n').map(withVisibleControls).join('\n')}\n`;
}

const inSchema = (_key: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && 'verdict' in value && value.verdict === 'suppressed'
    ? { ...value, verdict: 'open', suppressed: true }
    : value;
