/* Names the transactions that a run could not check. */
import type { FileLine } from '../../../analysis/explanation.js';
import { analysisOf, concernOfUntraced } from '../../../analysis/index.js';
import { isInstalledFor } from '../../../analysis/project/installed/installed-paths.js';
import { splitSpecifier } from '../../../analysis/project/resolution/manifest.js';
import { lineKeyOf, locationKey } from '../../../analysis/results/line-key.js';
import type { Begin, CommitFate, Escape, Footprint } from '../../../analysis/result.js';
import { mayHaveUntracedBegin } from '../../map/kafka-lookalikes.js';
import { untracedBegins } from '../../map/untraced-begins.js';
import { scanFile } from '../../../analysis/project/file-scan.js';
import { realPathOf } from '../../../analysis/project/file-system.js';
import { importersOf } from '../../../analysis/project/package-index.js';
import { hasClientDependency } from '../../../analysis/project/resolution/packages.js';
import { projectRootOf } from '../../../analysis/project/resolution/project-root.js';
import { resolveSpecifier } from '../../../analysis/project/resolution/resolver.js';
import { isBarrel, providersOf } from '../../../analysis/project/source-files.js';
import { SETTINGS_KEY, settingsOf } from '../../../settings.js';
import type { Operation } from '../../../taxonomy/index.js';
import { isComponent } from '../../component-file.js';
import { contextOf, parseSourceFile, type ParsedFile, type SourceFile } from '../../source-file.js';
import {
  stepLimitNotes,
  untracedCallNotes,
  type CallerNote,
  type CheckedFiles,
} from './unchecked-callers.js';
import { decoratorNotes } from './unchecked-decorators.js';
import { silentPackageNotes } from './unchecked-packages.js';
import type { Place } from '../place.js';
import { notePlace, UNCHECKED, type Note } from '../result.js';
import {
  causeOfImport,
  COMPONENT,
  isMissing,
  lostTransaction,
  untracedSend,
  UNKNOWN_CALLBACK,
  UNKNOWN_ORIGIN,
  unknownWrapper,
  unknownWork,
  unresolvedImport,
  type Cause,
  lostInPackage,
} from './unchecked-causes.js';
import { unfollowedCalls } from './unfollowed-calls.js';
import { unreadableWrapperNotes } from './unreadable-wrappers.js';
import { unresolvedImportNotes } from './unresolved-imports.js';
import { unsearchedImporterNotes } from './unsearched-importers.js';

/** Whether a file is the target, imports it, or is imported by it, as a base class is. */
const isLinkedTo = ({ file, root }: Place, target: string): boolean =>
  file === target ||
  providersOf(scanFile(file).imports, file, root).includes(target) ||
  importersOf(file, root).includes(target);

function causeOfEscape(
  { callee, specifier, wrapped, losesError }: Escape,
  { file, root }: Place,
  commits: readonly CommitFate[],
): Cause {
  if (losesError) return UNKNOWN_CALLBACK;
  if (wrapped) {
    const own = commits.filter(({ entry }) => entry === lineKeyOf(wrapped));
    return unknownWrapper(own.length > 0 && !own.some(({ isKept }) => isKept));
  }
  const target = specifier === undefined ? undefined : resolveSpecifier(specifier, file, root);
  return specifier !== undefined && target && isMissing(target)
    ? unresolvedImport('The transaction is not checked past this call into', specifier, target)
    : unknownWork(callee, specifier);
}

/**
 * Collects the candidates file by file. Whether the run of another file has traced a begin is known only at
 * the end.
 */
export class UncheckedTransactions {
  readonly #candidates: {
    readonly begin: string;
    readonly specifier: string | undefined;
    readonly note: Note;
  }[] = [];
  readonly #decorators: Note[] = [];
  readonly #importers: Place[] = [];
  readonly #places = new Map<string, Place>();
  /**
   * The lines of the calls that lead to a transaction whose work was not seen. Complete after {@link notes}.
   */
  readonly lost = new Set<string>();

  /** @param linted - The file as it was analysed, if it was. */
  add(source: SourceFile, linted?: ParsedFile): void {
    const { name, text, config } = source;
    const file = realPathOf(source.path);
    const root = projectRootOf(file, realPathOf(contextOf(source).cwd));
    const place = { name, file, root, source, linted };
    const { crossFile } = settingsOf(config.settings[SETTINGS_KEY]);
    const isKafkaProject = hasClientDependency(file, root);
    const analysis = linted && analysisOf(linted.sourceCode, linted.context);
    if (crossFile && isKafkaProject && !isComponent(name)) this.#importers.push(place);
    this.#places.set(file, place);
    if (analysis) this.#decorators.push(...decoratorNotes(place, linted.sourceCode, analysis));
    if (!mayHaveUntracedBegin(text, isKafkaProject)) return;
    const parsed = linted ?? parseSourceFile(source);
    if ('failure' in parsed) return;
    for (const { call, specifier } of untracedBegins(parsed.sourceCode, analysis, isKafkaProject)) {
      const { line } = call.loc.start;
      const cause = isComponent(name)
        ? COMPONENT
        : specifier === undefined
          ? UNKNOWN_ORIGIN
          : causeOfImport(specifier, resolveSpecifier(specifier, file, root), crossFile);
      const note = { kind: UNCHECKED, file: name, line, ...cause };
      this.#candidates.push({
        begin: locationKey({ file, start: call.range[0], end: call.range[1] }),
        specifier,
        note,
      });
    }
  }

  #note({ file, line }: FileLine, causeIn: (place: Place) => Cause): Note[] {
    const place = this.#places.get(file);
    return place ? [{ kind: UNCHECKED, file: place.name, line, ...causeIn(place) }] : [];
  }

  #spell({ file, line }: FileLine): string {
    return `${this.#places.get(file)?.name ?? file}:${line}`;
  }

  /** Whether code in the project may call into a file, as opposed to only the users of a library. */
  #hasCallers(file: string): boolean {
    const root = this.#places.get(file)?.root;
    return (
      root !== undefined && importersOf(file, root).some((one) => this.#places.has(one) && !isBarrel(one))
    );
  }

  /** The notes on transactions that were seen to begin, but whose work was not followed. */
  #workNotes(
    begins: readonly Begin[],
    escapes: readonly Escape[],
    commits: readonly CommitFate[],
    hasNote: (specifier?: string) => boolean,
  ): Note[] {
    const linesWith = (...wanted: Operation[]): Set<string | undefined> =>
      new Set(
        begins.flatMap(({ at, operations }) =>
          wanted.some((one) => operations.includes(one)) ? lineKeyOf(at) : [],
        ),
      );
    const working = linesWith('send', 'sendOffsets').add(undefined);
    const ending = linesWith('commit', 'abort');
    const unknown = escapes.filter(
      ({ at, begin, specifier, isPassed, isFromCaller }) =>
        (isPassed ||
          (!working.has(begin) && !escapes.some((other) => other.isPassed && other.begin === begin))) &&
        (!isFromCaller || specifier !== undefined || this.#hasCallers(at.file)),
    );
    const notes = unknown
      .filter(({ specifier }) => !hasNote(specifier))
      .flatMap((escape) => this.#note(escape.at, (place) => causeOfEscape(escape, place, commits)));
    for (const { at, entry, calls, isDiscarded } of begins) {
      const line = lineKeyOf(at);
      const isNoted = unknown.some(({ begin }) => begin === line);
      const hasLostError = unknown.some(({ begin, losesError }) => losesError && begin === line);
      if (!hasLostError && (working.has(line) || (ending.has(line) && !isNoted))) continue;
      for (const call of calls) this.lost.add(this.#spell(call.at));
      const caller = calls.findLast((call) => this.#places.has(call.at.file))?.at;
      if (caller && isInstalledFor(caller.file, at.file)) {
        if (!unknown.some((one) => one.begin === line && this.#places.has(one.at.file))) {
          notes.push(...this.#note(caller, () => lostInPackage(at.file)));
        }
      } else if (!isNoted && !isDiscarded) {
        notes.push(...this.#note(at, () => lostTransaction(this.#spell(entry))));
      }
    }
    return notes;
  }

  readonly #files: CheckedFiles = { has: (file) => this.#places.has(file), spell: (at) => this.#spell(at) };

  #callerNotes(notes: readonly CallerNote[]): Note[] {
    return notes.flatMap(({ at, cause }) => this.#note(at, () => cause));
  }

  #untracedCallNotes(
    begins: readonly Begin[],
    followed: ReadonlySet<string>,
    isUnnoted: (name: string) => boolean,
  ): Note[] {
    const sources = new Map(this.#importers.map((place) => [place.file, place]));
    const all = unfollowedCalls(sources, begins, followed).filter(({ at }) =>
      isUnnoted(sources.get(at.file)?.name ?? ''),
    );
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
      ...untracedCallNotes(harmful, this.#files, isLinked),
    ]);
  }

  notes(footprints: readonly Footprint[]): Note[] {
    const begins = footprints.flatMap((one) => one.begins);
    const followed = new Set(footprints.flatMap((one) => [...one.followed]));
    const escapes = footprints
      .flatMap((one) => one.escapes)
      .filter(
        ({ at, wrapped }) =>
          !followed.has(locationKey(at)) &&
          (!wrapped || begins.some(({ entry }) => locationKey(entry) === locationKey(wrapped))),
      );
    const unreadable = unreadableWrapperNotes(this.#importers, footprints);
    const hasNote = (specifier = ''): boolean => unreadable.has(splitSpecifier(specifier)?.name ?? '');
    const notes = [
      ...this.#candidates.flatMap(({ begin, specifier, note }) =>
        followed.has(begin) || hasNote(specifier) ? [] : note,
      ),
      ...this.#workNotes(
        begins,
        escapes,
        footprints.flatMap(({ commits }) => commits),
        hasNote,
      ),
    ];
    const cut = footprints.flatMap(({ unsearched }) => unsearched);
    notes.push(...this.#callerNotes(stepLimitNotes(cut, this.#files)));
    if (begins.length > 0) {
      const isUnnoted = (name: string): boolean =>
        !notes.some(({ file }) => file === name) &&
        !cut.some(({ at }) => this.#places.get(at.file)?.name === name);
      const unnoted = [...this.#places.values()].filter(({ name }) => isUnnoted(name) && !isComponent(name));
      notes.push(...unresolvedImportNotes(unnoted, begins));
      notes.push(...this.#untracedCallNotes(begins, followed, isUnnoted));
    }
    notes.push(...this.#decorators, ...unsearchedImporterNotes(this.#importers));
    notes.push(...silentPackageNotes(this.#places, begins, followed, [...unreadable.values(), ...notes]));
    // The notes on a function's callers share its place, but each asks for another check.
    const keyOf = (note: Note): string =>
      notePlace(note) + (note.reason === 'step-limit' ? note.message : '');
    return [...unreadable.values(), ...new Map(notes.map((note) => [keyOf(note), note])).values()];
  }
}
