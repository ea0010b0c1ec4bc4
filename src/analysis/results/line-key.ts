import type { Location } from '../ir/instructions.ts';
import type { FileLine } from '../explanation.ts';

/** Identifies a line of the project in the runs of all files. The path is a real one. */
export const lineKeyOf = ({ file, line }: FileLine): string => `${file}:${line}`;

/** Identifies a call or a function in the runs of all files. */
export const locationKey = ({ file, start, end }: Pick<Location, 'file' | 'start' | 'end'>): string =>
  `${file}:${start}-${end}`;
