/* Finds the files that may hand a file its producer or publisher. Names only say which of them are worth running; see engine/wiring.ts. */
import { spellsClientCall } from './api-spelling.js';
import { dependenciesOf, reaches } from './dependencies.js';
import { decoratorsNear, importersOf } from './package-index.js';
import { mayCall, mentions } from './scan.js';
import { spellsOperation } from './source-files.js';

/** A value is followed through this many files on its way to the one that uses it. */
const MAX_DISTANCE = 3;

/** Code that neither waits nor handles an error has no mistake of its own to make with a publisher. */
const WAITS_OR_CATCHES = /\b(?:await|catch|then|err|error)\b/;

const reachesKafka = (file: string, root: string): boolean =>
  reaches(file, root, 'spellsOperation') || reaches(file, root, 'importsClient');

/** The files that import one of some files, directly or not. The outermost come first, since values are handed inwards. */
function ancestorsOf(files: readonly string[], root: string): string[] {
  const distances = new Map(files.map((file) => [file, 0]));
  // A map's iterator also visits what is added meanwhile.
  for (const [file, distance] of distances)
    for (const next of distance < MAX_DISTANCE ? importersOf(file, root) : [])
      if (!distances.has(next)) distances.set(next, distance + 1);
  return [...distances.keys()].reverse();
}

const decoratorsFor = (file: string, code: string, root: string): string[] =>
  [...decoratorsNear(file, root)].flatMap(([name, files]) => (mentions(code, name) ? files : []));

/** The files that have to do with Kafka, and that import a file or attach to Fastify something that it names. Nothing is parsed. */
export const possibleWiringOf = (file: string, code: string, root: string): string[] =>
  WAITS_OR_CATCHES.test(code)
    ? ancestorsOf([file, ...decoratorsFor(file, code, root)], root).filter(
        (other) => other !== file && reachesKafka(other, root),
      )
    : [];

/**
 * Those of them that have something which the file may call to reach a transaction.
 *
 * @param namesAt - The names of the transacting functions that a file has at hand.
 */
export function wiringCandidates(
  file: string,
  code: string,
  root: string,
  namesAt: (wiring: string) => readonly string[],
): string[] {
  const decorators = decoratorsFor(file, code, root);
  const mayTakeClient = spellsClientCall(code);
  return possibleWiringOf(file, code, root).filter((other) => {
    if (
      decorators.length > 0 &&
      [other, ...dependenciesOf(other, root)].some((one) => decorators.includes(one))
    )
      return true;
    if (!reaches(other, root, 'spellsOperation')) return mayTakeClient && spellsOperation(file, root);
    return mayTakeClient || namesAt(other).some((name) => mayCall(code, name));
  });
}
