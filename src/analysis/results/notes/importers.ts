/*
 * Analyses the files that import a linted one, directly or through others. They may recover its producer, or
 * complete its transaction.
 */
import type { Source } from '../../../support/syntax/estree.ts';
import { MAX_ANALYSED_IMPORTERS, MAX_VISITED_IMPORTERS } from '../../coverage-limits.ts';
import { isIndexed, workspaceImportersOf } from '../../project/package-index.ts';
import { isOwnPath } from '../../project/resolution/packages.ts';
import { importedFiles, isBarrel } from '../../project/source-files.ts';
import type { Analysis, Footprint } from '../../result.ts';
import type { SkipReason } from '../../selection/plan.ts';
import { isInProject, type AnalysisScope } from '../../selection/scope.ts';
import { savedFootprintOf } from '../runs/contracts.ts';
import { isSaved } from './saved-lines.ts';

/** A file of a lint, or of a run of `check`. */
export interface ExaminedFile extends AnalysisScope {
  /** The real path. */
  readonly file: string;
  /** The path as messages show it. */
  readonly name: string;
  /** Undefined if the file was not parsed. */
  readonly source: Source | undefined;
  /** Undefined if the file was not analysed. */
  readonly analysis: Analysis | undefined;
  /** Why another, saved file of its project would not be analysed. */
  readonly skipReasonOf: (file: string) => SkipReason | undefined;
}

type UnparsedFile = Omit<ExaminedFile, 'source' | 'analysis'>;

/** What the notes on other files need of a file. An analysis takes megabytes, so `check` keeps only this. */
export interface FileSummary extends UnparsedFile {
  /** Undefined if the file was not analysed. */
  readonly footprint: Footprint | undefined;
  /** Its text differs from the file on disk, as in an editor. */
  readonly isEdited: boolean;
}

export const summaryOf = ({ source, analysis, ...file }: ExaminedFile): FileSummary => ({
  ...file,
  footprint: analysis?.footprint,
  isEdited: source !== undefined && !isSaved(file.file, source),
});

/** The files that are linted together, by their real paths. In ESLint that is one file. */
export type ExaminedFiles = ReadonlyMap<string, FileSummary>;

export interface Importers {
  /** The footprints of the importers that are not among the linted files. */
  readonly footprints: readonly Footprint[];
  /** Those of `footprints` whose files the lint skips, so that their findings are never shown. */
  readonly unlinted: readonly Footprint[];
  /** Whether there is one that is neither a test nor only exports the file again. */
  readonly exist: boolean;
  /** False if a limit has ended the search, or an importer does not parse. */
  readonly isComplete: boolean;
}

const NOT_APPLICATION_CODE: readonly (SkipReason | undefined)[] = [
  'test-file',
  'compiled',
  'bundle',
  'minified',
];

export const footprintsOf = (files: ExaminedFiles): Footprint[] =>
  [...files.values()].flatMap(({ footprint }) => footprint ?? []);

/**
 * Searches the nearest importers first. Those among `files` cost nothing, and count towards no limit.
 *
 * An importer may only inject the file's class, as a NestJS module does. So if none reaches a transaction of
 * the file, the other files that they import are searched too.
 */
export function nearestImportersOf(linted: UnparsedFile, files: ExaminedFiles): Importers {
  const footprints: Footprint[] = [];
  const unlinted: Footprint[] = [];
  // With the setting `crossFile` off, no importer is seen.
  if (!isInProject(linted)) return { footprints, unlinted, exist: false, isComplete: true };
  const { root } = linted;
  const seen = new Set([linted.file]);
  const found: string[] = [];
  let visited = 0;

  /** Adds the footprint of an importer. Returns false if it has none, or the limit is reached. */
  function analyse(file: string, isUnlinted: boolean): boolean {
    if (footprints.length >= MAX_ANALYSED_IMPORTERS) return false;
    const footprint = savedFootprintOf(file, { ...linted, root });
    if (!footprint) return false;

    footprints.push(footprint);
    if (isUnlinted) unlinted.push(footprint);
    return true;
  }

  /** @param passesThroughSkipped - Whether to go on to the importers of a file that the lint skips. */
  function visit(file: string, passesThroughSkipped: boolean): 'found' | 'ignored' | 'cut' {
    if (seen.has(file)) return 'ignored';
    seen.add(file);
    const known = files.get(file);
    if (!known && ++visited > MAX_VISITED_IMPORTERS) return 'cut';

    const reason = known?.footprint ? undefined : linted.skipReasonOf(file);
    // A file whose package lists no client is not linted, but it may still recover, so it is analysed here.
    const isSkipped = reason !== undefined && reason !== 'no-client-dependency';
    if (NOT_APPLICATION_CODE.includes(reason) || (isSkipped && !passesThroughSkipped)) return 'ignored';

    found.push(file);
    if (isSkipped || known?.footprint) return 'found';
    return analyse(file, reason !== undefined) ? 'found' : 'cut';
  }

  /** Returns false if the search is cut. */
  function search(start: readonly string[], passesThroughSkipped: boolean): boolean {
    const pending = new Set(start);
    for (const file of pending) {
      const outcome = visit(file, passesThroughSkipped);
      if (outcome === 'cut') return false;
      if (outcome === 'ignored') continue;
      for (const importer of workspaceImportersOf(file, root)) pending.add(importer);
    }
    return true;
  }

  const direct = workspaceImportersOf(linted.file, root);
  // `true`: a file that the lint skips may itself have importers that recover.
  if (!isIndexed(linted.file, root) || !search(direct, true)) {
    return { footprints, unlinted, exist: true, isComplete: false };
  }

  // If no importer reaches a transaction of the file, also search what the direct importers import.
  const all = [...footprints, ...found.flatMap((file) => files.get(file)?.footprint ?? [])];
  const isReached = all.some(({ begins }) =>
    begins.some(({ calls }) => calls.some(({ at }) => at.file === linted.file)),
  );
  const exist = found.some((file) => !isBarrel(file));
  const injectors = direct.filter((file) => found.includes(file) && !isBarrel(file));
  const neighbours = injectors
    .flatMap((file) => importedFiles(file, root))
    .filter((file) => isOwnPath(file, root));
  return { footprints, unlinted, exist, isComplete: isReached || search(neighbours, false) };
}
