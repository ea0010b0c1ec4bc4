/* Names the transactions that a run could not check. */
import { analysisOf, explanationOf } from '../../analysis/index.js';
import { lineKeyOf } from '../../analysis/line-key.js';
import type { Footprint } from '../../analysis/result.js';
import { mayHaveUntracedBegin, untracedBegins } from '../../map/untraced-begins.js';
import { scanFile } from '../../modules/file-scan.js';
import { readSource, realPathOf } from '../../modules/file-system.js';
import { hasClientDependency } from '../../modules/packages.js';
import { projectRootOf } from '../../modules/project-root.js';
import { resolveSpecifier } from '../../modules/resolver.js';
import { SETTINGS_KEY, settingsOf } from '../../settings.js';
import { importedFrom } from '../../syntax/imported-from.js';
import { variableNamed } from '../../syntax/variables.js';
import { isComponent } from '../component-file.js';
import { contextOf, parseSourceFile, type ParsedFile, type SourceFile } from '../source-file.js';
import { notePlace, UNCHECKED, type Note } from './result.js';
import { causeOfImport, COMPONENT, isMissing, UNKNOWN_ORIGIN, unresolvedImport } from './unchecked-causes.js';

/** A file as the analysis sees it. */
interface Place {
  readonly name: string;
  readonly file: string;
  readonly root: string;
}

/** The calls at which the analysis of a transaction has stopped because their import is not resolved. */
function stopNotes({ sourceCode, context }: ParsedFile, { name, file, root }: Place): Note[] {
  const { imports } = scanFile(file);
  if (!imports.some(({ specifier }) => isMissing(resolveSpecifier(specifier, file, root)))) return [];
  const stops = explanationOf(sourceCode, context).transactions.flatMap((one) => one.stops);
  const [top = sourceCode.ast] = sourceCode.ast.body;
  return stops.flatMap(({ at, callee = '' }) => {
    const variable = at.file === file ? /^[\w$]+/.exec(callee)?.[0] : undefined;
    const node =
      variable === undefined ? undefined : variableNamed(sourceCode, variable, top)?.identifiers[0];
    const specifier = node && importedFrom(sourceCode, node);
    const target = specifier === undefined ? undefined : resolveSpecifier(specifier, file, root);
    if (specifier === undefined || !target || !isMissing(target)) return [];
    const cause = unresolvedImport('The transaction is not checked past this call into', specifier, target);
    return { kind: UNCHECKED, file: name, line: at.line, ...cause };
  });
}

const modulePathOf = (path: string): string =>
  path.replaceAll('\\', '/').replace(/(?:\/index)?(?:\.[cm]?[jt]sx?)?$/, '');

/** The unresolved imports that, after their alias, spell the path of a file with a transaction. */
function importNotes({ name, file, root }: Place, transacting: readonly string[]): Note[] {
  return scanFile(file).imports.flatMap(({ specifier }) => {
    const path = /^[^./][^/]*(\/.+)/.exec(modulePathOf(specifier))?.[1];
    if (path === undefined || !transacting.some((one) => one.endsWith(path))) return [];
    const target = resolveSpecifier(specifier, file, root);
    if (!isMissing(target)) return [];
    const line = (readSource(file) ?? '').split('\n').findIndex((text) => text.includes(specifier)) + 1;
    const cause = unresolvedImport('This file is not checked for what it does with', specifier, target);
    return { kind: UNCHECKED, file: name, line, ...cause };
  });
}

/** Collects the candidates file by file. Whether the run of another file has traced a begin is known only at the end. */
export class UncheckedTransactions {
  readonly #candidates: { readonly begin?: string; readonly note: Note }[] = [];
  readonly #importers: Place[] = [];
  readonly #transacting: string[] = [];

  /** @param linted - The file as it was analysed, if it was. */
  add(source: SourceFile, linted?: ParsedFile): void {
    const { name, text, config } = source;
    const file = realPathOf(source.path);
    const root = projectRootOf(file, realPathOf(contextOf(source).cwd));
    const place = { name, file, root };
    const { crossFile } = settingsOf(config.settings[SETTINGS_KEY]);
    const isKafkaProject = hasClientDependency(file, root);
    const analysis = linted && analysisOf(linted.sourceCode, linted.context);
    if (crossFile && isKafkaProject && !isComponent(name)) this.#importers.push(place);
    if (linted && crossFile && analysis?.footprint.begins.size) {
      this.#transacting.push(modulePathOf(file));
      this.#candidates.push(...stopNotes(linted, place).map((note) => ({ note })));
    }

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
      this.#candidates.push({ begin: lineKeyOf({ file, line }), note });
    }
  }

  notes(footprints: readonly Footprint[]): Note[] {
    const direct = this.#candidates.flatMap(({ begin, note }) =>
      begin !== undefined && footprints.some(({ begins }) => begins.has(begin)) ? [] : note,
    );
    const indirect = this.#importers
      .filter(({ name }) => this.#transacting.length > 0 && !direct.some(({ file }) => file === name))
      .flatMap((place) => importNotes(place, this.#transacting));
    return [...new Map([...direct, ...indirect].map((note) => [notePlace(note), note])).values()];
  }
}
