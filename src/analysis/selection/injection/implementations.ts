/*
 * Resolves an interface or abstract class to its only implementation that uses Kafka. Other implementations,
 * such as an in-memory one, are ignored.
 */
import { MAX_IMPLEMENTATIONS } from '../../coverage-limits.ts';
import { perProject } from '../../project/snapshot.ts';
import { scanFile } from '../../project/file-scan.ts';
import { isInstalledDeclaration } from '../../project/installed/installed-wrappers.ts';
import { importersOf } from '../../project/package-index.ts';
import { importsClient, exportersFor } from '../../project/source-files.ts';
import { reachableFrom } from '../../../support/work-list.ts';

export interface Implementation {
  readonly file: string;
  /** The name of the class. */
  readonly name: string;
}

/** @param limit - The most implementations of a type among which one is chosen. */
function chooseImplementations(typeFile: string, root: string, limit: number): Map<string, Implementation> {
  const types = isInstalledDeclaration(typeFile) ? [] : scanFile(typeFile).exportedTypes;
  const classes = (types.length > 0 ? [typeFile, ...importersOf(typeFile, root)] : []).flatMap((file) =>
    scanFile(file).derivedClasses.map((derived) => ({ ...derived, file })),
  );
  /** Whether the file of a class, or one that it imports directly or indirectly, passes a test. */
  const uses = ({ file, bases }: (typeof classes)[number], test: (used: string) => boolean): boolean => {
    const hasImplementation = (other: string): boolean =>
      classes.some((derived) => derived.file === other && derived.bases.some((base) => bases.includes(base)));
    const isFollowed = (importer: string, imported: string): boolean => {
      // Every implementation imports the interface's file, so that file cannot tell them apart.
      if (imported === typeFile) return false;
      // A class that wraps another implementation imports it directly. A longer chain of imports may lead
      // there by chance, through shared types or settings.
      return importer === file || !hasImplementation(imported);
    };
    const importsOf = (at: string): string[] => exportersFor(at, root).filter((next) => isFollowed(at, next));
    return [...reachableFrom([file], importsOf)].some(test);
  };
  /** The tests that choose among several implementations, in the order in which they are tried. */
  const preferences: ((candidate: (typeof classes)[number]) => boolean)[] = [
    (candidate) => uses(candidate, (used) => importsClient(used, root)),
    (candidate) => uses(candidate, (used) => scanFile(used).spelling.isKafkaLike),
    // Classes in the same file have the same imports, so prefer those whose own code looks like Kafka's.
    ({ file, isKafkaLike }) =>
      isKafkaLike || !classes.some((other) => other.isKafkaLike && other.file === file),
  ];

  const implementations = new Map<string, Implementation>();
  for (const type of types) {
    let candidates = classes.filter(({ bases }) => bases.includes(type));
    for (const isPreferred of preferences) {
      const needsChoice = candidates.length > 1 && candidates.length <= limit;
      if (needsChoice && candidates.some(isPreferred)) candidates = candidates.filter(isPreferred);
    }
    const [only, another] = candidates;
    if (only && !another) implementations.set(type, { file: only.file, name: only.name });
  }
  return implementations;
}

/** The implementation of each exported type of a file that has one, by the type's name. */
export const implementationsIn = perProject((typeFile, root): ReadonlyMap<string, Implementation> =>
  chooseImplementations(typeFile, root, MAX_IMPLEMENTATIONS),
);

/** The files of the implementations that are not chosen only because their types have too many. */
export const unchosenImplementationsIn = perProject((typeFile, root): readonly string[] =>
  [...chooseImplementations(typeFile, root, Infinity)].flatMap(([type, { file }]) =>
    implementationsIn(typeFile, root).has(type) ? [] : file,
  ),
);
