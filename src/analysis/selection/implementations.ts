/*
 * Resolves an interface or abstract class to its only implementation that uses Kafka. Other implementations,
 * such as an in-memory one, are ignored.
 */
import { MAX_IMPLEMENTATIONS } from '../coverage-limits.js';
import { perProject } from '../project/snapshot.js';
import { scanFile } from '../project/file-scan.js';
import { isInstalledDeclaration } from '../project/installed/installed-wrappers.js';
import { importersOf } from '../project/package-index.js';
import { importsClient, exportersFor } from '../project/source-files.js';
import { reachableFrom } from '../../support/work-list.js';

export interface Implementation {
  readonly file: string;
  /** The name of the class. */
  readonly name: string;
}

/** The implementation of each exported type of a file that has one, by the type's name. */
export const implementationsIn = perProject((typeFile, root): ReadonlyMap<string, Implementation> => {
  const types = isInstalledDeclaration(typeFile) ? [] : scanFile(typeFile).exportedTypes;
  const classes = (types.length > 0 ? [typeFile, ...importersOf(typeFile, root)] : []).flatMap((file) =>
    scanFile(file).derivedClasses.map((derived) => ({ ...derived, file })),
  );
  /**
   * Do not follow imports through the interface's own file: every implementation imports it, so it cannot
   * tell them apart. Another implementation counts only if it is imported directly, as by a decorator. A
   * longer chain of imports may lead there through shared types or settings.
   */
  const uses = ({ file, bases }: (typeof classes)[number], test: (used: string) => boolean): boolean => {
    const isSibling = (other: string): boolean =>
      classes.some((derived) => derived.file === other && derived.bases.some((base) => bases.includes(base)));
    const importsOf = (at: string): string[] =>
      exportersFor(at, root).filter((next) => next !== typeFile && (at === file || !isSibling(next)));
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
      const needsChoice = candidates.length > 1 && candidates.length <= MAX_IMPLEMENTATIONS;
      if (needsChoice && candidates.some(isPreferred)) candidates = candidates.filter(isPreferred);
    }
    const [only, another] = candidates;
    if (only && !another) implementations.set(type, { file: only.file, name: only.name });
  }
  return implementations;
});
