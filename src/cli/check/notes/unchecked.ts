/* Names the transactions that a run could not check. */
import type { FileLine } from '../../../analysis/explanation.ts';
import { analysisOf, concernOfUntraced, examinedFileOf, unreachedCallsOf } from '../../../analysis/index.ts';
import { splitSpecifier } from '../../../analysis/project/resolution/manifest.ts';
import type { Begin, Footprint, Omission } from '../../../analysis/result.ts';
import { summaryOf, type FileSummary } from '../../../analysis/results/notes/importers.ts';
import {
  COMPONENT,
  isOfOwnTransaction,
  untracedSend,
  type Cause,
} from '../../../analysis/results/notes/unchecked-causes.ts';
import {
  uncheckedTransactionsIn,
  untracedIn,
  type UncheckedTransaction,
} from '../../../analysis/results/notes/unchecked-transactions.ts';
import { scanFile } from '../../../analysis/project/file-scan.ts';
import { realPathOf } from '../../../analysis/project/file-system.ts';
import { importersOf } from '../../../analysis/project/package-index.ts';
import { hasClientDependency } from '../../../analysis/project/resolution/packages.ts';
import { projectRootOf } from '../../../analysis/project/resolution/project-root.ts';
import { exportersOf } from '../../../analysis/project/source-files.ts';
import { mayHaveUntracedBegin } from '../../../analysis/name-guesses/kafka.ts';
import { SETTINGS_KEY, settingsOf } from '../../../settings.ts';
import { relativePath } from '../../../support/relative-path.ts';
import { isComponent } from '../../component-file.ts';
import { contextOf, parseSourceFile, type ParsedFile, type SourceFile } from '../../source-file.ts';
import {
  stepLimitNotes,
  unreachedCallNotes,
  untracedCallNotes,
  type CallerNote,
  type CheckedFiles,
} from './unchecked-callers.ts';
import { omissionNotes } from './omissions.ts';
import { decoratorNotes } from './unchecked-decorators.ts';
import { silentPackageNotes } from './unchecked-packages.ts';
import { searchedFileOf, type RunFile } from '../run-file.ts';
import { notePlace, UNCHECKED, type Note } from '../result.ts';
import { unfollowedCalls } from '../../../analysis/results/notes/unfollowed-calls.ts';
import { unreadableWrapperNotes } from './unreadable-wrappers.ts';
import { unresolvedImportNotes } from './unresolved-imports.ts';
import { unindexedPackageNotes, unsearchedImporterNotes } from './unsearched-importers.ts';

/** Whether a file is the target, imports it, or is imported by it, as a base class is. */
const isLinkedTo = ({ file, root }: RunFile, target: string): boolean =>
  file === target ||
  exportersOf(scanFile(file).imports, file, root).includes(target) ||
  importersOf(file, root).includes(target);

/** Collects all files before it writes a note, because another file's analysis may still trace a begin. */
export class UncheckedNotes {
  readonly #untraced: UncheckedTransaction[] = [];
  readonly #decorators: Note[] = [];
  readonly #omissions: Omission[] = [];
  /** The files whose imports are followed: those of a Kafka project with the setting `crossFile`. */
  readonly #importers: RunFile[] = [];
  /** Every file of the run, by its real path. */
  readonly #places = new Map<string, RunFile>();
  readonly files = new Map<string, FileSummary>();
  /**
   * The lines, as `name:line`, of the calls that lead to a transaction whose work the analysis did not see.
   * It is filled by {@link notes}.
   */
  readonly unseenWorkLines = new Set<string>();

  private readonly cwd: string;

  constructor(cwd: string) {
    this.cwd = cwd;
  }

  /** @param linted - The file as it was analysed, if it was. */
  add(source: SourceFile, linted?: ParsedFile): void {
    const { name, text, config } = source;
    const file = realPathOf(source.path);
    const root = projectRootOf(file, realPathOf(contextOf(source).cwd));
    const place = { name, file, root, source };
    const { crossFile } = settingsOf(config.settings[SETTINGS_KEY]);
    const isKafkaProject = hasClientDependency(file, root);
    const analysis = linted && analysisOf(linted.sourceCode, linted.context);
    if (crossFile && isKafkaProject && !isComponent(name)) this.#importers.push(place);
    this.#places.set(file, place);
    if (analysis) this.#decorators.push(...decoratorNotes(place, linted.sourceCode, analysis));
    if (analysis) this.#omissions.push(...analysis.omissions());

    const parsed =
      linted ?? (mayHaveUntracedBegin(text, isKafkaProject) ? parseSourceFile(source) : undefined);
    const sourceCode = parsed && 'sourceCode' in parsed ? parsed.sourceCode : undefined;
    const examined = { ...examinedFileOf(contextOf(source), sourceCode, analysis), name };
    this.files.set(file, summaryOf(examined));
    this.#untraced.push(
      ...untracedIn(examined).map((begin) => (isComponent(name) ? { ...begin, cause: COMPONENT } : begin)),
    );
  }

  #note({ file, line }: FileLine, cause: Cause & Pick<Note, 'asWarning'>): Note[] {
    const place = this.#places.get(file);
    return place ? [{ kind: UNCHECKED, file: place.name, line, ...cause }] : [];
  }

  #spell({ file, line }: FileLine): string {
    return `${this.#places.get(file)?.name ?? relativePath(file, realPathOf(this.cwd))}:${line}`;
  }

  readonly #checked: CheckedFiles = { has: (file) => this.#places.has(file), spell: (at) => this.#spell(at) };

  #callerNotes(notes: readonly CallerNote[]): Note[] {
    return notes.flatMap(({ at, cause }) => this.#note(at, cause));
  }

  #untracedCallNotes(
    begins: readonly Begin[],
    followed: ReadonlySet<string>,
    hasNoNote: (name: string) => boolean,
  ): Note[] {
    const sources = new Map(this.#importers.map((place) => [place.file, place]));
    const searched = new Map(this.#importers.map((place) => [place.file, searchedFileOf(place)]));
    const all = unfollowedCalls(searched, begins, followed).filter(({ at }) =>
      hasNoNote(sources.get(at.file)?.name ?? ''),
    );
    // A call with a `target` seems to run that transaction, and gets a note only if it can do harm. One
    // without is an untraced send, and always gets one.
    const harmful = all.flatMap(({ at, name, target }) => {
      const source = sources.get(at.file)?.source;
      const concern =
        target &&
        source &&
        concernOfUntraced({ name, line: at.line, target: target.file }, contextOf(source));
      return concern ? { at, concern, callee: { name, at: target } } : [];
    });
    const isLinked = (file: string, target: string): boolean => {
      const place = sources.get(file);
      return place !== undefined && isLinkedTo(place, target);
    };
    return this.#callerNotes([
      ...all.flatMap(({ at, name, target }) => (target ? [] : { at, cause: untracedSend(name) })),
      ...untracedCallNotes(harmful, this.#checked, isLinked),
    ]);
  }

  /** All notes of the run. Call it after every file has been added. */
  notes(footprints: readonly Footprint[]): Note[] {
    const begins = footprints.flatMap((footprint) => footprint.begins);
    const followed = new Set(footprints.flatMap((footprint) => [...footprint.followed]));
    const unreadable = unreadableWrapperNotes(this.#importers, footprints);
    const { found, lost } = uncheckedTransactionsIn(this.files, this.#untraced);
    for (const call of lost) this.unseenWorkLines.add(this.#spell(call));
    const notes = found.flatMap(({ at, cause, specifier = '' }) => {
      // A package that cannot be read has one note for all of its transactions.
      if (unreadable.has(splitSpecifier(specifier)?.name ?? '')) return [];
      const asWarning = { rule: 'no-unchecked-transaction', column: at.column + 1 } as const;
      return this.#note(at, isOfOwnTransaction(cause) ? { ...cause, asWarning } : cause);
    });

    const overStepLimit = footprints.flatMap(({ unsearched }) => unsearched);
    notes.push(...this.#callerNotes(stepLimitNotes(overStepLimit, this.#checked)));
    // These notes are about the unchecked callers of a transaction, so the run must have found one.
    if (begins.length > 0) {
      const hasNoNote = (name: string): boolean =>
        !notes.some(({ file }) => file === name) &&
        !overStepLimit.some(({ at }) => this.#places.get(at.file)?.name === name);
      const withoutNote = [...this.#places.values()].filter(
        ({ name }) => hasNoNote(name) && !isComponent(name),
      );
      notes.push(...unresolvedImportNotes(withoutNote, begins));
      notes.push(...this.#untracedCallNotes(begins, followed, hasNoNote));
      const unreached = this.#importers
        .filter(({ name }) => hasNoNote(name))
        .flatMap(({ source }) => unreachedCallsOf(followed, contextOf(source)));
      notes.push(...this.#callerNotes(unreachedCallNotes(unreached, this.#checked)));
    }
    notes.push(...this.#callerNotes(omissionNotes(this.#omissions, this.#checked)));
    notes.push(...this.#decorators, ...unsearchedImporterNotes(this.#importers));
    // With the setting `crossFile` off, a file has no root, and its package is not searched.
    const transacting = begins.map(({ entry }) => entry.file).filter((file) => this.files.get(file)?.root);
    notes.push(...unindexedPackageNotes(transacting.flatMap((file) => this.#places.get(file) ?? [])));
    notes.push(...silentPackageNotes(this.#places, begins, followed, [...unreadable.values(), ...notes]));

    // Keep one note for each place. Step-limit notes can share a place and ask for different checks.
    const identityOf = (note: Note): string =>
      notePlace(note) + (note.reason === 'step-limit' ? note.message : '');
    return [...unreadable.values(), ...new Map(notes.map((note) => [identityOf(note), note])).values()];
  }
}
