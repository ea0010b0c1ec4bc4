/*
 * Whether another file may pass the linted file (the subject) an object that leads to a transaction. Nothing
 * is executed. There are two kinds of such objects:
 *
 *   // An object that leads to a publisher, which is a function that runs a transaction
 *   export const start = (services) => listen(services.getBus());
 *
 *   // An open transaction
 *   export const audit = (tx, entry) => tx.send({ topic: 'audit', messages: [entry] });
 */
import { oncePer } from '../../../support/memoize.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { readSource } from '../../project/file-system.ts';
import { importersOf } from '../../project/package-index.ts';
import { withoutCommentLines, mayCall } from '../../project/scan.ts';
import { Access, DIRECT } from '../access.ts';
import { dependenciesOf, isTransactionFile, reachesTransactionFile } from '../transaction-files.ts';
import { exposesTransaction, sharesTransaction } from './exposure.ts';
import { accessIfInjected } from './injected-access.ts';
import { reachOf, runsTransaction } from '../reach.ts';
import { hasRecipients, injectableNames } from './recipients.ts';
import { SEND_METHODS } from '../relevance.ts';
import type { ProjectScope, Subject } from '../scope.ts';

/** Whether a value is no publisher itself, but has one as a member or returns an object that does. */
const onlyHoldsPublisher = (access: number): boolean => (access & (DIRECT | Access.Member)) === Access.Member;

/**
 * Whether the subject may get an object with a publisher from `injector`, and call that publisher or pass the
 * object on. Using only its other members does not count.
 */
export function mayPassPublisherObject(
  injector: string,
  { text, lower }: Subject,
  scope: ProjectScope,
): boolean {
  const { names } = reachOf(injector, scope);
  if (![...names].some(([name, access]) => onlyHoldsPublisher(access) && mayCall(text, name))) return false;
  const module = lower();
  return module !== undefined && accessIfInjected(module, injector, scope).transacts;
}

/**
 * Whether one of a file's imports runs a transaction that is defined elsewhere, which that import either
 * imports itself or gets injected.
 */
const hasTransactingImport = (file: string, scope: ProjectScope): boolean =>
  hasRecipients(file, scope) ||
  dependenciesOf(file, scope.root).some(
    (imported) => !isTransactionFile(imported, scope.root) && runsTransaction(scope)(imported),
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
 * Whether `injector` may pass an open transaction to the subject, a file that calls `send` or the like. It is
 * not enough that `injector` imports a wrapper which could begin one.
 */
export function mayPassTransaction(injector: string, subject: Subject, scope: ProjectScope): boolean {
  const { root } = scope;
  if (!sharesTransaction(scope)(injector)) return false;
  const importers = importersOf(subject.file, root);
  const transacts = runsTransaction(scope)(injector);
  if (transacts && importers.includes(injector)) return true;

  // An importer of the subject may get a publisher from the injector, and pass its transaction on.
  const mayReceivePublisher = (importer: string): boolean =>
    !reachesTransactionFile(importer, root) &&
    injectableNames(scope)(injector).some((name) =>
      mayCall(withoutCommentLines(readSource(importer) ?? ''), name),
    );
  if (importers.some(mayReceivePublisher)) return true;

  const mayHaveTransaction =
    transacts || exposesTransaction(scope)(injector) || hasTransactingImport(injector, scope);
  return mayHaveTransaction && maySendRecords(subject);
}
