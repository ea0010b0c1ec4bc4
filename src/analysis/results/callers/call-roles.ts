/* The calls of a module that may run a transaction, through an import or through an injected publisher. */
import { looksLikeLogLevel } from '../../name-guesses/logging.ts';
import { onceByKey } from '../../../support/memoize.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { exportersOfImport } from '../../project/source-files.ts';
import { Access, callRolesOfNames, type CallRoles } from '../../selection/access.ts';
import { isCommonName } from '../../selection/names/common-names.ts';
import { injectedNamesIn } from '../../selection/injection/injected-names.ts';
import { importedAccess, reachOf } from '../../selection/reach.ts';
import { injectableNames, recipientFunctionsIn } from '../../selection/injection/recipients.ts';
import { perScope, type ProjectScope } from '../../selection/scope.ts';
import { unrelatedCallTest } from '../../selection/names/unrelated-imports.ts';

const injectableBy = perScope((scope) => onceByKey((file: string) => new Set(injectableNames(scope)(file))));

/** The roles of the calls of imports, of injected names, and of services that get a publisher here. */
export function callRolesIn(module: IrModule, importers: readonly string[], scope: ProjectScope): CallRoles {
  const { file, functions, main } = module;
  const { used, called } = injectedNamesIn(module);
  // A function that an importer passes may have any name here.
  const isPassedFunction = importers.some((importer) =>
    [...reachOf(importer, scope).passed].some(
      (passed) =>
        typeof passed !== 'string' && exportersOfImport(passed, importer, scope.root).includes(file),
    ),
  );

  const parameters = new Set(functions.flatMap(({ parameterNames }) => parameterNames));
  const injectable = importers.map(injectableBy(scope));
  // A name that is used but not called counts only if it is a function, like `publish` in `retry(publish)`.
  const isPublishingFunction = (name: string): boolean =>
    !isCommonName(name, file, scope.root) &&
    importers.some(
      (importer) =>
        (reachOf(importer, scope).names.get(name) ?? 0) & Access.Call ||
        reachOf(importer, scope).passed.has(name),
    );
  const isInjected = (name: string): boolean => {
    if (isPassedFunction && parameters.has(name)) return true;
    if (!injectable.some((names) => names.has(name))) return false;
    return called.has(name) || (used.has(name) && isPublishingFunction(name));
  };
  // The file may itself give a publisher to a service, and call that.
  const isOfRecipient = (name: string): boolean =>
    injectableBy(scope)(file).has(name) && !reachOf(file, scope).names.has(name);

  const names = [...main.names].filter(
    (name) => !looksLikeLogLevel(name) && name !== 'resolve' && name !== 'reject',
  );
  const injected = callRolesOfNames(module, names.filter(isInjected));
  const ofRecipients = callRolesOfNames(
    module,
    [...names.filter(isOfRecipient), ...recipientFunctionsIn(module, scope)],
    'any-owner',
  );

  const roles = new Map(importedAccess(scope)(module).calls);
  const isUnrelated = unrelatedCallTest(module, new Map([...roles, ...injected]), scope.root);
  for (const [call, role] of [...injected, ...[...ofRecipients].filter(([other]) => !isUnrelated(other))]) {
    roles.set(call, role | (roles.get(call) ?? 0));
  }
  return roles;
}
