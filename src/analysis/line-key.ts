import type { FileLine } from './explanation.js';

/** Identifies a line of the project in the runs of all files. The path is a real one. */
export const lineKeyOf = ({ file, line }: FileLine): string => `${file}:${line}`;

/** Identifies a call likewise. The calls of a chain such as `a().b()` start together, but each has its own end. */
export const callKeyOf = ({ file, end }: { readonly file: string; readonly end: number }): string =>
  `${file}@${end}`;
