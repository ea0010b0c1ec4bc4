/*
 * Finds the recipients of a file: the files that it imports, and that would run a transaction if it passed
 * them its publishers. A publisher is a function or method that runs a transaction. Nothing is executed, and
 * publishers are matched by their names.
 *
 *   // main.js
 *   import { bus } from './bus.js';             // bus.publishOrder() runs a transaction
 *   import { placeOrder } from './orders.js';
 *   await placeOrder(bus, order);
 *
 *   // orders.js, which imports nothing
 *   export const placeOrder = (bus, order) => bus.publishOrder(order);
 *
 * orders.js is a recipient of main.js. So `placeOrder` counts as a publisher in main.js, although the imports
 * of orders.js lead to no transaction.
 */
import { onceByKey } from '../../../support/memoize.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { readSource } from '../../project/file-system.ts';
import { loadModule } from '../../project/parse.ts';
import { withoutCommentLines, mayCall } from '../../project/scan.ts';
import { exportersOfImport } from '../../project/source-files.ts';
import { DIRECT } from '../access.ts';
import { dependenciesOf, reachesTransactionFile } from '../transaction-files.ts';
import { accessIfInjected, publishersAmong, publishersOf } from './injected-access.ts';
import { reachOf } from '../reach.ts';
import { perScope, type ProjectScope } from '../scope.ts';

/** A recipient, with those of its functions that become publishers by the injection. */
interface Recipient {
  readonly file: string;
  /** Those that are variables of its top level, such as `placeOrder`. */
  readonly functions: readonly string[];
  /** The others, such as `place` in `class Orders { place() { … } }`. */
  readonly methods: readonly string[];
  /** Whether its default export or `module.exports` is itself such a function. */
  readonly isDefaultPublisher: boolean;
}

const mayCallAny = (code: string, names: readonly string[]): boolean =>
  names.some((name) => mayCall(code, name));

/** A test of a file's text, which saves parsing most files. */
function mayBeRecipient(file: string, publishers: readonly string[], root: string): boolean {
  // A file whose own imports lead to a transaction is found through those imports instead.
  if (publishers.length === 0 || reachesTransactionFile(file, root)) return false;
  return mayCallAny(withoutCommentLines(readSource(file) ?? ''), publishers);
}

/** Undefined if the file does not parse, or would do nothing with the importer's publishers. */
function asRecipient(file: string, importer: string, scope: ProjectScope): Recipient | undefined {
  const module = loadModule(file, scope.parser);
  if (!module) return undefined;
  const { transacts, names, whole: defaultAccess } = accessIfInjected(module, importer, scope);
  if (!transacts) return undefined;
  const publishers = publishersAmong(names);
  return {
    file,
    functions: publishers.filter((name) => module.variables.has(name)),
    methods: publishers.filter((name) => !module.variables.has(name)),
    isDefaultPublisher: (defaultAccess & DIRECT) !== 0,
  };
}

const recipientsOf = perScope((scope) =>
  onceByKey((importer: string): readonly Recipient[] => {
    const publishers = publishersOf(importer, scope);
    return dependenciesOf(importer, scope.root).flatMap((file) =>
      mayBeRecipient(file, publishers, scope.root) ? (asRecipient(file, importer, scope) ?? []) : [],
    );
  }),
);

export const hasRecipients = (importer: string, scope: ProjectScope): boolean =>
  recipientsOf(scope)(importer).length > 0;

export const isRecipient = (file: string, importer: string, scope: ProjectScope): boolean =>
  recipientsOf(scope)(importer).some((recipient) => recipient.file === file);

/** The local names of a recipient's publishers: `place` after `import { placeOrder as place }`. */
function localNamesOf(recipient: Recipient, importer: IrModule, root: string): string[] {
  return [...importer.imports].flatMap(([local, imported]) => {
    const { name = 'default' } = imported;
    const isPublisher =
      name === 'default' ? recipient.isDefaultPublisher : recipient.functions.includes(name);
    return isPublisher && exportersOfImport(imported, importer.file, root).includes(recipient.file)
      ? local
      : [];
  });
}

/** The names by which a module can call the functions of its recipients that become publishers. */
export const recipientFunctionsIn = (importer: IrModule, scope: ProjectScope): string[] =>
  recipientsOf(scope)(importer.file).flatMap((recipient) => [
    ...recipient.functions,
    ...localNamesOf(recipient, importer, scope.root),
  ]);

/**
 * The names of the publishers that a file could inject elsewhere: those that it imports, defines or passes as
 * arguments, and the methods of its recipients.
 */
export const injectableNames = perScope((scope) =>
  onceByKey((file: string): readonly string[] => {
    const { passed } = reachOf(file, scope);
    return [
      ...publishersOf(file, scope),
      ...[...passed].filter((nameOrImport) => typeof nameOrImport === 'string'),
      ...recipientsOf(scope)(file).flatMap(({ methods }) => methods),
    ];
  }),
);

/**
 * Whether a file's code may call a publisher of one of its recipients. Methods are matched by name alone,
 * which many files do by chance, so such a call counts only if the file's text also has a `catch`.
 */
export function mayUseRecipient(file: string, code: string, scope: ProjectScope): boolean {
  const recipients = recipientsOf(scope)(file);
  return (
    recipients.some(
      ({ functions, isDefaultPublisher }) => isDefaultPublisher || mayCallAny(code, functions),
    ) ||
    (code.includes('catch') && recipients.some(({ methods }) => mayCallAny(code, methods)))
  );
}
