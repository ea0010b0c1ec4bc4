/** A longer call is shown without its arguments. */
const MAX_WITH_ARGUMENTS = 48;
const MAX_LENGTH = 60;

/** The source text of a call in one short line. */
export function shortCode(code: string): string {
  const line = code
    .replaceAll(/\s+/g, ' ')
    .replaceAll('( ', '(')
    .replaceAll(/ (?=\??\.\w)/g, ''); // the space before `.then` or `?.then` in a chain of several lines
  const open = line.indexOf('(');
  const call = line.length > MAX_WITH_ARGUMENTS && open > 0 ? `${line.slice(0, open)}(…)` : line;
  return call.length > MAX_LENGTH ? `${call.slice(0, MAX_LENGTH - 1)}…` : call;
}
