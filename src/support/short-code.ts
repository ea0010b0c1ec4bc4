/** The source text of a call in one short line. */
export function shortCode(code: string): string {
  const line = code
    .replaceAll(/\s+/g, ' ')
    .replaceAll('( ', '(')
    .replaceAll(/ (?=\??\.\w)/g, '');
  const open = line.indexOf('(');
  const call = line.length > 48 && open > 0 ? `${line.slice(0, open)}(…)` : line;
  return call.length > 60 ? `${call.slice(0, 59)}…` : call;
}
