import type { FileLine } from './explanation.js';

/** Identifies a line of the project in the runs of all files. The path is a real one. */
export const lineKeyOf = ({ file, line }: FileLine): string => `${file}:${line}`;
