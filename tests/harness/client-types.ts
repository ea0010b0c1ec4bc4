import path from 'node:path';
import type ts from 'typescript';

const installed = (name: string): string => path.join(import.meta.dirname, '../node_modules', name);

/** Compiler options with which a file outside of `tests` finds the packages that are installed here. */
export const CLIENT_TYPES: ts.CompilerOptions = {
  typeRoots: [path.join(import.meta.dirname, '../../node_modules/@types'), installed('.')],
  paths: {
    'node-rdkafka': [installed('node-rdkafka/index.d.ts')],
    'p-retry': [installed('p-retry/index.d.ts')],
  },
};
