/* Finds the files that hand a file its producer or publisher. Names say which are worth running, and their runs decide; see engine/wiring.ts. */
import { onceByKey, oncePer } from '../cache/memoize.js';
import type { IrModule } from '../ir/instructions.js';
import { instructionsOf } from '../ir/uses.js';
import { readSource } from '../modules/file-system.js';
import { importersOf } from '../modules/package-index.js';
import { loadModule } from '../modules/parse.js';
import { codeOf, mayCall, mentions } from '../modules/scan.js';
import { spellingOf } from '../modules/spelling.js';
import { exposesTransaction } from './exposure.js';
import { leadsIn } from './leads.js';
import { reachOf } from './reach.js';
import { SEND_METHODS } from './relevance.js';
import { dependenciesOf, isCandidate, reachesCandidate } from './roots.js';
import { perScope, type ProjectScope, type Subject } from './scope.js';
import { surroundingsOf } from './surroundings.js';

/** What a file hands to others. */
export interface Handovers {
  /** The files that get a dependency as an argument, each with the places of those calls. */
  readonly recipients: ReadonlyMap<string, ReadonlySet<string>>;
  /** The names under which dependencies are attached to a framework or registered in a container. */
  readonly decorations: readonly string[];
}

/** The names that a file imports or provides, and those of its imports that would transact if it handed these to them. */
export const namesAtHand = perScope((scope) =>
  onceByKey((file: string): readonly string[] => {
    const { names } = reachOf(file, scope);
    const received = dependenciesOf(file, scope.root).flatMap((other) => {
      const code =
        names.size === 0 || reachesCandidate(other, scope.root) ? '' : codeOf(readSource(other) ?? '');
      const module = [...names.keys()].some((name) => mayCall(code, name))
        ? loadModule(other, scope.parser)
        : undefined;
      return module
        ? [...leadsIn(module, { names, ofImport: () => 0, hasLeads: () => false }).names.keys()].filter(
            (name) => !module.variables.has(name),
          )
        : [];
    });
    return [...new Set([...names.keys(), ...received])];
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

/** Whether an import of a file runs a transaction of another, which it imports or is handed. */
const wiresTransaction = (file: string, scope: ProjectScope): boolean =>
  namesAtHand(scope)(file).length > reachOf(file, scope).names.size ||
  dependenciesOf(file, scope.root).some(
    (one) => !isCandidate(one, scope.root) && reachOf(one, scope).transacts,
  );

/** A response is sent without a topic, and nobody waits for it. */
const maySendRecords = oncePer(
  ({ text, lower }: Subject): boolean =>
    /\btopic|\.produce\b/i.test(text) ||
    instructionsOf(lower()?.functions ?? [], 'call').some(
      ({ path, isAwaited }) => isAwaited && path.some((name) => SEND_METHODS.includes(name)),
    ),
);

/** Whether a file may have a transaction for one that sends. That it imports a wrapper which could begin one is not enough. */
function mayPassTransaction(other: string, subject: Subject, scope: ProjectScope): boolean {
  const { root } = scope;
  const direct = importersOf(subject.file, root);
  const { transacts } = reachOf(other, scope);
  const isHandedPublisher = (one: string): boolean =>
    !reachesCandidate(one, root) &&
    namesAtHand(scope)(other).some((name) => mayCall(codeOf(readSource(one) ?? ''), name));
  return (
    (transacts && direct.includes(other)) ||
    direct.some(isHandedPublisher) ||
    ((transacts || exposesTransaction(scope)(other) || wiresTransaction(other, scope)) &&
      maySendRecords(subject))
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
  const { hasBoundary, operates, isKafkaLike } = spellingOf(code);
  const uses = (name: string): boolean => lower()?.main.names.has(name) ?? false;
  const calls = onceByKey((name: string) => mayCall(code, name) && uses(name));
  const mayWire = (other: string): boolean =>
    isKafkaLike ||
    decorators.some((one) => one === other || dependenciesOf(other, root).includes(one)) ||
    (reachesCandidate(other, root) &&
      (hasBoundary ||
        namesAtHand(scope)(other).some(calls) ||
        (operates && mayPassTransaction(other, subject, scope))));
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
