import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** A mistake in a program, or a known false report. */
export interface Label {
  readonly rule: string;
  /** The first and last line on which the report may start. */
  readonly lines: readonly [number, number];
  /** The report is allowed but not required. */
  readonly optional?: boolean;
  /** Why the mistake is not reported. The test fails when it is, so that the mark gets removed. */
  readonly knownMiss?: string;
  /** Why correct code is reported. The test fails when it no longer is, so that the label gets removed. */
  readonly knownFalse?: string;
  readonly why: string;
}

export interface LabelledProgram {
  /** The path below tests/corpus/programs, with forward slashes. */
  readonly name: string;
  readonly text: string;
  readonly labels: readonly Label[];
}

export const PROGRAMS_ROOT = path.join(import.meta.dirname, '../corpus/programs');

const read = (name: string): string => readFileSync(path.join(PROGRAMS_ROOT, name), 'utf8');

/** The programs that the expected.json files in tests/corpus/programs list. The labels are model-labelled. */
export const labelledPrograms: readonly LabelledProgram[] = readdirSync(PROGRAMS_ROOT, {
  recursive: true,
  encoding: 'utf8',
})
  .filter((file) => path.basename(file) === 'expected.json')
  .map((file) => file.replaceAll(path.sep, '/'))
  .sort()
  .flatMap((index) =>
    Object.entries(JSON.parse(read(index)) as Record<string, Label[]>).map(([file, labels]) => {
      const name = path.posix.join(path.posix.dirname(index), file);
      return { name, text: read(name), labels };
    }),
  );
