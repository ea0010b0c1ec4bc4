import type { TSESTree } from '@typescript-eslint/utils';
import type { Place, TransactionTable } from './handling-map.ts';

export const startOf = ({ loc: { start } }: TSESTree.Node): Place => ({
  line: start.line,
  column: start.column + 1,
});

export const placeKey = ({ file = '', line }: Place): string => `${file}:${line}`;

/** A place in a cell: `:23`, or `retry.ts:23` in another file. An index file keeps its folder. */
export function shortPlace({ file = '', line }: Place): string {
  const isIndex = /(?:^|\/)index\.\w+$/.test(file);
  const parts = file.split('/').slice(isIndex ? -2 : -1);
  return `${parts.join('/')}:${line}`;
}

/** `src/orders.ts:23:5`, for a place in the map of `mapped`. */
export const fullPlace = (mapped: string, { file = mapped, line, column }: Place): string =>
  `${file}:${line}:${column}`;

/** The line of the mapped file that stands for a table. */
export const lineOf = ({ via, begun, operations }: TransactionTable): number =>
  [via, begun, ...operations.map(({ call }) => call)].find((place) => place && place.file === undefined)
    ?.line ?? 1;
