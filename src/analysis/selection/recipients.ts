/*
 * Dependency injection, judged without executing anything: which transacting values a file may pass to the
 * modules that it imports (its recipients), and what those may do with them.
 */
import { onceByKey, oncePer } from '../../support/memoize.js';
import type { IrModule } from '../ir/instructions.js';
import { instructionsOf } from '../ir/uses.js';
import { readSource } from '../project/file-system.js';
import { importersOf } from '../project/package-index.js';
import { loadModule } from '../project/parse.js';
import { withoutCommentLines, mayCall } from '../project/scan.js';
import { exportersOfImport } from '../project/source-files.js';
import { exposesTransaction, sharesTransaction } from './exposure.js';
import { CALLABLE, DIRECT, Access, accessIn, type ModuleAccess } from './access.js';
import { isCommonName } from './common-names.js';
import { accessOf, hasOffer, Offer, type Names } from './offered-names.js';
import { reachOf, runsTransaction } from './reach.js';
import { SEND_METHODS } from './relevance.js';
import { dependenciesOf, isCandidate, reachesCandidate } from './candidates.js';
import { perScope, type ProjectScope, type Subject } from './scope.js';

const accessIfInjected = (module: IrModule, names: Names, root: string): ModuleAccess =>
  accessIn(module, {
    ofName: (name) => accessOf(names, name),
    ofMember: (name, owner) => (owner ? 0 : accessOf(names, name)),
    isCommon: (name) => !hasOffer(names, name, Offer.Distinctive) && isCommonName(name, module.file, root),
    ofImport: () => 0,
    hasAccess: () => false,
    dependsOnTransaction: () => false,
  });

const directNames = (names: Names): string[] =>
  [...names].flatMap(([name, access]) => (access & CALLABLE ? name : []));

interface Recipient {
  readonly file: string;
  readonly methods: readonly string[];
  readonly functions: readonly string[];
  /** Whether its default export or `module.exports` is itself a function that would run a transaction. */
  readonly isFunction: boolean;
}

/** The imported files that would run a transaction if this file passed them its transacting values. */
const recipientsOf = perScope((scope) =>
  onceByKey((file: string): readonly Recipient[] => {
    const { names } = reachOf(file, scope);
    const called = directNames(names);
    return dependenciesOf(file, scope.root).flatMap((other) => {
      const code =
        called.length === 0 || reachesCandidate(other, scope.root)
          ? ''
          : withoutCommentLines(readSource(other) ?? '');
      const module = called.some((name) => mayCall(code, name)) ? loadModule(other, scope.parser) : undefined;
      const access = module && accessIfInjected(module, names, scope.root);
      if (!module || !access?.transacts) return [];
      const all = directNames(access.names);
      const methods = all.filter((name) => !module.variables.has(name));
      return {
        file: other,
        methods,
        functions: all.filter((name) => !methods.includes(name)),
        isFunction: (access.whole & DIRECT) !== 0,
      };
    });
  }),
);

export const isRecipient = (file: string, importer: string, scope: ProjectScope): boolean =>
  recipientsOf(scope)(importer).some((recipient) => recipient.file === file);

/**
 * The names under which a module can call the transacting functions of its recipients, including local names
 * of imports.
 */
export const recipientFunctionsIn = ({ file, imports }: IrModule, scope: ProjectScope): string[] =>
  recipientsOf(scope)(file).flatMap(({ file: other, functions, isFunction }) => [
    ...functions,
    ...[...imports].flatMap(([local, imported]) => {
      const { name = 'default' } = imported;
      const isNamed = name === 'default' ? isFunction : functions.includes(name);
      return isNamed && exportersOfImport(imported, file, scope.root).includes(other) ? local : [];
    }),
  ]);

/**
 * The names of the transacting functions that a file could inject elsewhere: those that it imports, defines
 * or passes as arguments, and the methods of its recipients.
 */
export const injectableNames = perScope((scope) =>
  onceByKey((file: string): readonly string[] => [
    ...directNames(reachOf(file, scope).names),
    ...[...reachOf(file, scope).passed].filter((one) => typeof one === 'string'),
    ...recipientsOf(scope)(file).flatMap(({ methods }) => methods),
  ]),
);

/**
 * Whether a file may call a function to which it passes a publisher, or catch the errors of a service that it
 * has given one.
 */
export const mayUseRecipient = (file: string, code: string, scope: ProjectScope): boolean =>
  recipientsOf(scope)(file).some(
    ({ functions, isFunction }) => isFunction || functions.some((name) => mayCall(code, name)),
  ) ||
  (code.includes('catch') &&
    recipientsOf(scope)(file).some(({ methods }) => methods.some((name) => mayCall(code, name))));

/**
 * Whether the subject may get an object with a transacting member from `other`, and call that member or pass
 * the object on. Using only its other members does not count.
 */
export function mayPassOn(other: string, { text, lower }: Subject, scope: ProjectScope): boolean {
  const { names } = reachOf(other, scope);
  const module = [...names].some(
    ([name, access]) => (access & (DIRECT | Access.Member)) === Access.Member && mayCall(text, name),
  )
    ? lower()
    : undefined;
  return module !== undefined && accessIfInjected(module, names, scope.root).transacts;
}

/**
 * Whether one of a file's imports runs a transaction that is defined elsewhere, which that import either
 * imports itself or gets injected.
 */
const hasTransactingImport = (file: string, scope: ProjectScope): boolean =>
  recipientsOf(scope)(file).length > 0 ||
  dependenciesOf(file, scope.root).some(
    (one) => !isCandidate(one, scope.root) && runsTransaction(scope)(one),
  );

/** Tells `producer.send` from `res.send`: requires a topic, `.produce` or an awaited send. */
const maySendRecords = oncePer(
  ({ text, lower }: Subject): boolean =>
    /\btopic|\.produce\b/i.test(text) ||
    instructionsOf(lower()?.functions ?? [], 'call').some(
      ({ path, isAwaited }) => isAwaited && path.some((name) => SEND_METHODS.includes(name)),
    ),
);

/**
 * Whether `other` may pass an open transaction to the subject, a file that calls `send` or the like. It is
 * not enough that `other` imports a wrapper which could begin one.
 */
export function mayPassTransaction(other: string, subject: Subject, scope: ProjectScope): boolean {
  const { root } = scope;
  if (!sharesTransaction(scope)(other)) return false;
  const direct = importersOf(subject.file, root);
  const transacts = runsTransaction(scope)(other);
  const mayReceivePublisher = (one: string): boolean =>
    !reachesCandidate(one, root) &&
    injectableNames(scope)(other).some((name) => mayCall(withoutCommentLines(readSource(one) ?? ''), name));
  return (
    (transacts && direct.includes(other)) ||
    direct.some(mayReceivePublisher) ||
    ((transacts || exposesTransaction(scope)(other) || hasTransactingImport(other, scope)) &&
      maySendRecords(subject))
  );
}
