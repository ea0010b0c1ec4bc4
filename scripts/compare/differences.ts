// What came, went or changed between two builds, as Markdown.

import { isDeepStrictEqual } from 'node:util';
import { diffArrays } from 'diff';
import { table } from '../table.ts';
import { codeBlock } from './code-block.ts';
import { entriesOf, linesOf, type Entry } from './entries.ts';
import type { CheckRun } from './run-check.ts';

export interface Comparison {
  readonly name: string;
  readonly before: CheckRun;
  readonly after: CheckRun;
}

interface Change {
  readonly kind: (typeof KINDS)[number];
  readonly lines: readonly string[];
}

const KINDS = ['Added', 'Removed', 'Changed'] as const;

const diffOf = (before: Entry | undefined, after: Entry | undefined): string[] =>
  diffArrays(before ? linesOf(before) : [], after ? linesOf(after) : []).flatMap(
    ({ added, removed, value }) => value.map((line) => `${added ? '+' : removed ? '-' : ' '} ${line}`),
  );

function changesOf({ before, after }: Comparison): Change[] {
  const unmatched = entriesOf(before);
  function take(matches: (old: Entry) => boolean): Entry | undefined {
    const index = unmatched.findIndex(matches);
    return index < 0 ? undefined : unmatched.splice(index, 1)[0];
  }
  // Equal entries are paired first, because several can have the same title.
  const changes = entriesOf(after)
    .filter((entry) => !take((old) => isDeepStrictEqual(old, entry)))
    .map((entry): Change => {
      const old = take(({ title }) => title === entry.title);
      return { kind: old ? 'Changed' : 'Added', lines: diffOf(old, entry) };
    });
  return [
    ...unmatched.map((old): Change => ({ kind: 'Removed', lines: diffOf(old, undefined) })),
    ...changes,
  ];
}

export function differencesText(comparisons: readonly Comparison[]): string {
  const results = comparisons.map((comparison) => ({ ...comparison, changes: changesOf(comparison) }));
  const rows = results.map(({ name, before, after, changes }) => [
    name,
    ...KINDS.map((kind) => String(changes.filter((change) => change.kind === kind).length)),
    ...[before, after].map(({ steps }) => steps?.toLocaleString('en') ?? 'unknown'),
  ]);
  return [
    '## Changes in reports, notes and fixes\n',
    table(['Project', ...KINDS, 'Steps before', 'Steps after'], rows),
    ...results
      .filter(({ changes }) => changes.length > 0)
      .flatMap(({ name, changes }) => [
        `### ${name}\n`,
        codeBlock(
          'diff',
          changes.flatMap(({ lines }) => lines),
        ),
      ]),
  ].join('\n');
}
