/*
 * Finds the files that inject a producer or publisher into a file. Names select the files, and executing
 * them decides; see engine/entry-points/wiring.ts.
 */
import { looksLikeLogLevel } from '../../name-guesses/logging.ts';
import { lazy, onceByKey, oncePer } from '../../../support/memoize.ts';
import type { IrModule, Location } from '../../ir/instructions.ts';
import { readSource } from '../../project/file-system.ts';
import { importersOf } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import { withoutCommentLines, mayCall, mentions } from '../../project/scan.ts';
import { exportersOfImport } from '../../project/source-files.ts';
import { spellingOf } from '../../project/spelling.ts';
import { Access, DIRECT } from '../access.ts';
import { isCommonName } from '../names/common-names.ts';
import { isInLargePackage } from '../names/distance.ts';
import { injectedNamesIn } from './injected-names.ts';
import { accessOf, hasSpread, Spread } from '../names/spreading-names.ts';
import { mayUse, reachOf } from '../reach.ts';
import { mayPassPublisherObject, mayPassTransaction } from './passed-objects.ts';
import { injectableNames } from './recipients.ts';
import { SEND_METHODS, TRANSACTION_METHODS } from '../relevance.ts';
import { dependenciesOf, reachesTransactionFile } from '../transaction-files.ts';
import type { ProjectScope, Subject } from '../scope.ts';
import { isBeyondSearchLimit, partlySearchedImportersOf, unsearchedImportersOf } from './search-limit.ts';
import { surroundingsOf, withImporters } from './surroundings.ts';
import { importsOnlyTypes } from '../types/type-imports.ts';

const OPERATIONS = [...SEND_METHODS, ...TRANSACTION_METHODS];

/** A call that passes dependencies to a function of another file. */
export interface Injection {
  readonly callee: Location;
  readonly call: Location;
  /** What it passes. See `dependencyKeysOf`. */
  readonly keys: readonly string[];
  /** Whether the run has checked the callee with these arguments. */
  readonly isEntry: boolean;
}

/** The dependencies that a file injects into other files. */
export interface Handovers {
  /**
   * The files that get a dependency as an argument, each with the places of those calls. In a large package,
   * one call stands for all calls of a function, so these are the places of the called functions.
   */
  readonly recipients: ReadonlyMap<string, ReadonlySet<string>>;
  /** The names under which dependencies are attached to a framework or registered in a container. */
  readonly decorations: readonly string[];
  readonly injections: readonly Injection[];
  /** Whether a limit has stopped the search, so that the file may inject more. */
  readonly isCut: boolean;
}

/**
 * Whether `other` uses a function that exists only in the subject's unsaved text. The analysis of `other`
 * read the copy on disk, so it cannot show what that function is passed.
 */
function isUsingUnsavedFunction(
  other: string,
  { file, text, lower }: Subject,
  { parser }: ProjectScope,
): boolean {
  if (readSource(file) === text) return false;
  const namesOf = (module: IrModule | undefined): string[] => [
    ...(module?.exports.keys() ?? []),
    ...(module?.functions.flatMap(({ name }) => name ?? []) ?? []),
  ];
  const saved = new Set(namesOf(loadModule(file, parser)));
  const used = loadModule(other, parser)?.main.names;
  // Each importer chooses its own name for a default export or `module.exports`, so it may be used.
  return namesOf(lower()).some(
    (name) => !saved.has(name) && (name === 'default' || name === 'exports' || used?.has(name)),
  );
}

/**
 * The importers whose code can lead to a call of the subject. One that imports only the type of a container
 * cannot, unless it names a function of the subject, as in `services.orders.setPublisher(publisher)`.
 */
function possibleCallersOf(
  { file, lower }: Subject,
  decorators: readonly string[],
  root: string,
): Set<string> {
  const names = lazy(() =>
    (lower()?.functions ?? []).flatMap(({ name, kind, parameters }) =>
      name !== undefined && kind !== 'constructor' && parameters.length > 0 ? name : [],
    ),
  );
  const namesFunction = (importer: string): boolean => {
    const code = withoutCommentLines(readSource(importer) ?? '');
    return names().some((name) => code.includes(`${name}(`) && mayCall(code, name));
  };
  return withImporters([file, ...decorators], (imported) =>
    importersOf(imported, root).filter(
      (importer) =>
        imported === file || !importsOnlyTypes(importer, imported, root) || namesFunction(importer),
    ),
  );
}

/** The importers that may give a file a publisher, judging by names. */
export const wiringFilesOf = oncePer((subject: Subject, scope: ProjectScope): string[] => {
  const { file, text, lower } = subject;
  const { root } = scope;
  const code = withoutCommentLines(text);
  const { imports, exporters, importers, decorators } = surroundingsOf(file, text, root);
  const { hasBoundary, operates, isKafkaLike, isDatabaseLike } = spellingOf(code);

  // The text is tested first, which saves lowering most files.
  const usesInjectedAs = (kind: 'used' | 'members' | 'called', name: string): boolean => {
    const module = mayCall(code, name) ? lower() : undefined;
    return module !== undefined && injectedNamesIn(module)[kind].has(name);
  };
  const usesInjected = onceByKey((name: string) => usesInjectedAs('used', name));
  const callsInjected = onceByKey((name: string) => usesInjectedAs('called', name));
  // In a large package, data often shares a function's name, as in `save(filter, update)` or `page.cursor`.
  const isData = (name: string, other: string): boolean => {
    if (callsInjected(name) || !isInLargePackage(file, root)) return false;
    const { names, passed } = reachOf(other, scope);
    // The member `cursor` is data if `other` knows that name only from a call's result. The parameter
    // `update` is data unless `other` passes a publisher of that name as an argument.
    return usesInjectedAs('members', name) ? accessOf(names, name) === Access.Result : !passed.has(name);
  };
  // A common name such as `update` counts only where it is called, or comes from a direct importer.
  const mayGet = (name: string, other: string): boolean => {
    const isDistinctive = hasSpread(reachOf(other, scope).names, name, Spread.Distinctive);
    if (isDistinctive || !isCommonName(name, file, root)) return usesInjected(name);
    if (looksLikeLogLevel(name)) return false; // `log.error()` is most likely a logger's method
    return dependenciesOf(other, root).includes(file) ? usesInjected(name) : callsInjected(name);
  };
  // The file may pass an injected producer on to an imported helper that runs the transaction.
  const usesHelper = lazy(
    () =>
      exporters.some((exporter) => reachOf(exporter, scope).whole & DIRECT) &&
      mayUse(subject, imports, exporters, scope),
  );
  /** Whether `other` passes a publisher to something that it imports from the file: `start(publish)`. */
  const passesPublisher = (other: string): boolean =>
    [...reachOf(other, scope).passed].some(
      (recipient) =>
        typeof recipient !== 'string' && exportersOfImport(recipient, other, root).includes(file),
    );

  function mayWire(other: string): boolean {
    // The file's own text shows Kafka, so any importer may supply its producer.
    if (isKafkaLike && !isDatabaseLike) return true;
    const isOrImports = (target: string): boolean =>
      target === other || dependenciesOf(other, root).includes(target);
    if (decorators.some(isOrImports)) return true; // `app.decorate('bus', bus)`, and the file mentions `bus`

    // In the remaining cases, the importer must have a transaction or a publisher to pass.
    if (!reachesTransactionFile(other, root)) return false;
    if (hasBoundary && !isDatabaseLike) return true; // the file may begin or end one on what it is passed
    if (injectableNames(scope)(other).some((name) => mayGet(name, other) && !isData(name, other))) {
      return true;
    }
    if (usesHelper() || passesPublisher(other) || mayPassPublisherObject(other, subject, scope)) return true;
    return operates && mayPassTransaction(other, subject, scope) && OPERATIONS.some(usesInjected);
  }

  const callers = possibleCallersOf(subject, decorators, root);
  return importers.filter((other) => callers.has(other) && mayWire(other));
});

/** The files whose code gives a file something that reaches a transaction. The outermost come first. */
export function selectWiring(
  subject: Subject,
  scope: ProjectScope,
  handoversOf: (file: string) => Handovers | undefined,
): string[] {
  const { file, text } = subject;
  const { root } = scope;
  const code = withoutCommentLines(text);
  const { decorators } = surroundingsOf(file, text, root);
  const seen = new Set<string>();
  return wiringFilesOf(subject, scope).filter((other) => {
    if (isBeyondSearchLimit(other, root)) {
      unsearchedImportersOf(file, root).add(other);
      return false;
    }
    const { recipients, decorations = [], isCut } = handoversOf(other) ?? {};
    if (isCut) partlySearchedImportersOf(file, root).add(other);
    const names = decorations.filter((name) => mentions(code, name));
    // Several importers may lead to the same injections. Keep only those that add a new one.
    const added = [...(recipients?.get(file) ?? []), ...names].filter((injection) => !seen.has(injection));
    for (const injection of added) seen.add(injection);
    if (added.length > 0) return true;

    // A file whose decorations were all seen before is kept too. In a large package, that holds only for a
    // file that makes the decoration itself.
    if (names.length > 0 && (decorators.includes(other) || !isInLargePackage(file, root))) return true;
    return isUsingUnsavedFunction(other, subject, scope);
  });
}
