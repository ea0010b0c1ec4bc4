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
import { DIRECT, Lead, leadsIn, type Leads } from './leads.js';
import { reachOf, runsTransaction } from './reach.js';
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

const leadsIfHanded = (module: IrModule, names: Leads['names']): Leads =>
  leadsIn(module, { names, ofImport: () => 0, hasLeads: () => false });

const directNames = (names: Leads['names']): string[] =>
  [...names].flatMap(([name, lead]) => (lead & DIRECT ? name : []));

/** The methods of a file's imports that would transact if it handed them what it has. */
const namesOfRecipients = perScope((scope) =>
  onceByKey((file: string): readonly string[] => {
    const { names } = reachOf(file, scope);
    const called = directNames(names);
    return dependenciesOf(file, scope.root).flatMap((other) => {
      const code =
        called.length === 0 || reachesCandidate(other, scope.root) ? '' : codeOf(readSource(other) ?? '');
      const module = called.some((name) => mayCall(code, name)) ? loadModule(other, scope.parser) : undefined;
      return module
        ? directNames(leadsIfHanded(module, names).names).filter((name) => !module.variables.has(name))
        : [];
    });
  }),
);

/** Those, and the transacting functions that the file imports or provides. */
export const namesAtHand = perScope((scope) =>
  onceByKey((file: string): readonly string[] => [
    ...directNames(reachOf(file, scope).names),
    ...namesOfRecipients(scope)(file),
  ]),
);

/** Whether a file may get an object that offers a transaction from another, and use it otherwise than by its other members. */
function mayPassOn(other: string, { text, lower }: Subject, scope: ProjectScope): boolean {
  const { names } = reachOf(other, scope);
  const module = [...names].some(([name, lead]) => lead === Lead.Member && mayCall(text, name))
    ? lower()
    : undefined;
  return module !== undefined && leadsIfHanded(module, names).transacts;
}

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
  namesOfRecipients(scope)(file).length > 0 ||
  dependenciesOf(file, scope.root).some(
    (one) => !isCandidate(one, scope.root) && runsTransaction(scope)(one),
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
  const transacts = runsTransaction(scope)(other);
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
        mayPassOn(other, subject, scope) ||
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
