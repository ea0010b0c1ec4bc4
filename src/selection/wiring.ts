/* Finds the files that hand a file its producer or publisher. Names say which are worth running, and their runs decide; see engine/wiring.ts. */
import { onceByKey } from '../cache/memoize.js';
import type { IrModule } from '../ir/instructions.js';
import { readSource } from '../modules/file-system.js';
import { loadModule } from '../modules/parse.js';
import { codeOf, mayCall, mentions } from '../modules/scan.js';
import { providedBy, reachOf } from './reach.js';
import { dependenciesOf, reachesCandidate } from './roots.js';
import { perScope, type ProjectScope } from './scope.js';
import { spellingOf } from '../modules/spelling.js';
import { surroundingsOf } from './surroundings.js';

/** What a file hands to others. */
export interface Handovers {
  /** The files that get a dependency as an argument, each with the places of those calls. */
  readonly recipients: ReadonlyMap<string, ReadonlySet<string>>;
  /** The names under which dependencies are attached to a framework or registered in a container. */
  readonly decorations: readonly string[];
}

/** A file as it is linted, which need not be as it is on disk. */
export interface Subject {
  readonly file: string;
  readonly text: string;
  /** Its IR; undefined if it does not parse. */
  readonly lower: () => IrModule | undefined;
}

/** The names that a file imports or provides, and those of its imports that would transact if it handed these to them. */
export const namesAtHand = perScope((scope) =>
  onceByKey((file: string): readonly string[] => {
    const names = [...reachOf(file, scope).names];
    const received = dependenciesOf(file, scope.root).flatMap((other) => {
      const code =
        names.length === 0 || reachesCandidate(other, scope.root) ? '' : codeOf(readSource(other) ?? '');
      const seeds = names.filter((name) => mayCall(code, name));
      const module = seeds.length > 0 ? loadModule(other, scope.parser) : undefined;
      return module ? [...providedBy(module, seeds).names].filter((name) => !module.variables.has(name)) : [];
    });
    return [...new Set([...names, ...received])];
  }),
);

/** Whether another file uses a function that only the unsaved text has. Its run with the copy on disk then says nothing. */
function usesUnsaved(other: string, { file, text, lower }: Subject, { parser }: ProjectScope): boolean {
  if (readSource(file) === text) return false;
  const namesOf = (module: IrModule | undefined): string[] => [
    ...(module?.exports.keys() ?? []),
    ...(module?.functions.flatMap(({ name }) => name ?? []) ?? []),
  ];
  const saved = new Set(namesOf(loadModule(file, parser)));
  const used = loadModule(other, parser)?.main.names;
  return namesOf(lower()).some(
    (name) => !saved.has(name) && (name === 'default' || name === 'exports' || used?.has(name)),
  );
}

/** The files whose code gives a file something that reaches a transaction. The outermost come first. */
export function selectWiring(
  subject: Subject,
  scope: ProjectScope,
  handoversOf: (file: string) => Handovers | undefined,
): string[] {
  const { file, text, lower } = subject;
  const { root } = scope;
  const code = codeOf(text);
  const { importers, decorators } = surroundingsOf(file, text, root);
  const { hasBoundary, sendsRecords, isKafkaLike } = spellingOf(code);
  const uses = (name: string): boolean => lower()?.main.names.has(name) ?? false;
  const calls = onceByKey((name: string) => mayCall(code, name) && uses(name));
  const mayWire = (other: string): boolean =>
    isKafkaLike ||
    decorators.some((one) => one === other || dependenciesOf(other, root).includes(one)) ||
    (reachesCandidate(other, root) && (hasBoundary || sendsRecords || namesAtHand(scope)(other).some(calls)));
  const seen = new Set<string>();
  return importers.filter(mayWire).filter((other) => {
    const { recipients, decorations = [] } = handoversOf(other) ?? {};
    // Many files may lead to the same calls, and one of them is enough.
    const added = [...(recipients?.get(file) ?? [])].filter((call) => !seen.has(call));
    for (const call of added) seen.add(call);
    return (
      added.length > 0 ||
      decorations.some((name) => mentions(code, name)) ||
      usesUnsaved(other, subject, scope)
    );
  });
}
