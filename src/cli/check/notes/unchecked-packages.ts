/*
 * Names the begins of a package that sets a transactional id, but in which no transaction was checked or
 * noted. Its code may give no other sign of Kafka, and "Found no Kafka transactions" would then look like a
 * clean result.
 */
import { dirname } from 'node:path';
import { packageFolderOf } from '../../../analysis/project/resolution/manifest.ts';
import { withoutCommentLines } from '../../../analysis/project/scan.ts';
import type { Begin } from '../../../analysis/result.ts';
import { locationKey } from '../../../analysis/results/line-key.ts';
import { AST_NODE_TYPES as T } from '../../../support/syntax/estree.ts';
import { walk } from '../../../support/syntax/walk.ts';
import { mayBeBegin } from '../../../analysis/results/notes/kafka-lookalikes.ts';
import { parseSourceFile } from '../../source-file.ts';
import type { RunFile } from '../run-file.ts';
import { UNCHECKED, type Note } from '../result.ts';
import { UNKNOWN_ORIGIN } from '../../../analysis/results/notes/unchecked-causes.ts';

const TRANSACTIONAL_ID = /transactional\W?id/i;

const packageOf = ({ file, root }: RunFile): string => packageFolderOf(dirname(file), root);

const setsId = ({ source: { text } }: RunFile): boolean =>
  TRANSACTIONAL_ID.test(text) && TRANSACTIONAL_ID.test(withoutCommentLines(text));

function beginNotes({ name, file, source }: RunFile, followed: ReadonlySet<string>): Note[] {
  const parsed = /\b(?:t|beginT)ransaction\b/.test(source.text) ? parseSourceFile(source) : undefined;
  if (!parsed || 'failure' in parsed) return [];
  const { sourceCode } = parsed;
  const notes: Note[] = [];
  walk(sourceCode.ast, sourceCode.visitorKeys, (node) => {
    if (node.type !== T.MemberExpression || !mayBeBegin(sourceCode, node)) return;
    const [start, end] = node.parent.range;
    if (followed.has(locationKey({ file, start, end }))) return;
    notes.push({ kind: UNCHECKED, file: name, line: node.loc.start.line, ...UNKNOWN_ORIGIN });
  });
  return notes;
}

/**
 * @param places - The files of the run, by their real paths.
 * @param notes - The other notes on unchecked transactions.
 */
export function silentPackageNotes(
  places: ReadonlyMap<string, RunFile>,
  begins: readonly Begin[],
  followed: ReadonlySet<string>,
  notes: readonly Note[],
): Note[] {
  const all = [...places.values()];
  const transacting = new Set(begins.flatMap(({ at, entry }) => [at.file, entry.file]));
  const noted = new Set(notes.map(({ file }) => file));
  const covered = new Set(
    all.filter(({ file, name }) => transacting.has(file) || noted.has(name)).map(packageOf),
  );
  const silent = new Set(
    all.filter((place) => setsId(place) && !covered.has(packageOf(place))).map(packageOf),
  );
  if (silent.size === 0) return [];
  return all.flatMap((place) => (silent.has(packageOf(place)) ? beginNotes(place, followed) : []));
}
