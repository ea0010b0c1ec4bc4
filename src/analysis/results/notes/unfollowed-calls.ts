/*
 * Finds calls that may run a transaction although the analysis has not followed them, for a note of `check`:
 *
 *   // order-service.js
 *   export class OrderService { async create(order) { await producer.transaction(); … } }
 *   // routes.js
 *   await container.get('orderService').create(order);
 *
 * The container's result is unknown, so only the names connect the two files. A name such as `create` is
 * ambiguous, and counts only if the receiver is named after the file, as here. A name that has no other
 * meaning in the project, such as `publishOrder`, counts on any receiver. So does a `send` on a receiver that
 * is named like a transaction.
 */
import { dirname, join, parse } from 'node:path';
import { looksLikeLogLevel } from '../../name-guesses/logging.js';
import { GENERAL_NOUNS, LIBRARY_METHODS, looksLikeCommandBus } from '../../name-guesses/control-flow.js';
import { looksLikeOtherClient, TRANSACTIONAL_SEND } from '../../name-guesses/clients.js';
import { dependenciesIn, manifestIn, packageFolderOf } from '../../project/resolution/manifest.js';
import { mayBeImported } from '../../project/package-index.js';
import { resolveSpecifier } from '../../project/resolution/resolver.js';
import { dependenciesOf } from '../../selection/transaction-files.js';
import { reachableFrom } from '../../../support/work-list.js';
import { locationKey } from '../line-key.js';
import { isCommonName } from '../../selection/common-names.js';
import type { Begin } from '../../result.js';
import type { Location } from '../../ir/instructions.js';
import { spelledName } from './kafka-lookalikes.js';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../../../support/syntax/estree.js';
import { importedFrom } from '../../../support/syntax/imported-from.js';
import { isFunction } from '../../../support/syntax/node-kinds.js';
import { calledMethod, lastNameOf } from '../../../support/syntax/static-name.js';
import { walk } from '../../../support/syntax/walk.js';

export interface SearchedFile {
  readonly text: string;
  readonly root: string;
  /** Undefined if the file has a syntax error. */
  readonly parse: () => Source | undefined;
}

export interface UnfollowedCall {
  readonly at: Pick<Location, 'file' | 'line'>;
  readonly name: string;
  /** Where the function of that name leads to a begin; undefined for a send. */
  readonly target: Location | undefined;
}

export const modulePathOf = (path: string): string =>
  path.replaceAll('\\', '/').replace(/(?:\/index)?(?:\.[cm]?[jt]sx?)?$/, '');

const lettersOf = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '');

/**
 * Whether a receiver such as `orders`, `get(OrderService)` or `resolve('orderService')` is named after a
 * file.
 */
function isNamedAfter(source: Source, receiver: TSESTree.Node, file: string): boolean {
  const [token] = receiver.type === T.CallExpression ? receiver.arguments : [];
  return spellsFile(token ? (lastNameOf(token) ?? source.getText(token)) : spelledName(receiver), file);
}

/** `orders` spells `orders.js` and `orders.service.ts`. */
function spellsFile(word: string, file: string): boolean {
  const name = lettersOf(word);
  const base = lettersOf(parse(file).name);
  return name.length > 2 && !GENERAL_NOUNS.test(name) && (base.endsWith(name) || base === `${name}service`);
}

/**
 * Whether the spelling of a call in `file` points to the function of its name in `target`. A command bus
 * points to any handler.
 */
function pointsTo(source: Source, call: TSESTree.CallExpression, file: string, target: string): boolean {
  const { receiver, name } = calledMethod(call) ?? {};
  const isRecursive = (): boolean =>
    source.getAncestors(call).some((node) => declaredName(node) === spelledName(call));
  if (file === target) return (!receiver || receiver.type === T.ThisExpression) && !isRecursive();
  if (!receiver) {
    return modulePathOf(join(file, '..', importedFrom(source, call) ?? '?')) === modulePathOf(target);
  }
  return (
    isNamedAfter(source, receiver, target) ||
    (name === 'execute' && looksLikeCommandBus(spelledName(receiver)))
  );
}

/**
 * Tests the text before the name at `offset` for what {@link pointsTo} needs, which spares parsing most
 * files.
 */
function mayPointTo(text: string, offset: number, target: string): boolean {
  if (text[offset - 1] !== '.') return text.includes(`/${parse(modulePathOf(target)).base}`);
  const words = text.slice(Math.max(0, offset - 120), offset).match(/[\w$-]+/g) ?? [];
  return words.slice(-4).some((word) => /[Bb]us$/.test(word) || spellsFile(word, target));
}

/** Whether a file is in the package of another, or in one that depends on it. */
function mayUsePackageOf(file: string, other: string): boolean {
  const folderOf = (path: string): string => packageFolderOf(dirname(path), parse(path).root);
  const [user, owner] = [folderOf(file), folderOf(other)];
  return user === owner || dependenciesIn(user).has(String(manifestIn(owner)?.['name']));
}

export const areInRelatedPackages = (file: string, other: string): boolean =>
  mayUsePackageOf(file, other) || mayUsePackageOf(other, file);

/**
 * Whether a callee that comes from an import may be a function of `target`. It is not if the import is a file
 * of the project that neither leads there, nor is a registry that `target` imports.
 */
function mayProvide(specifier: string | undefined, file: string, target: string, root: string): boolean {
  const origin = specifier === undefined ? undefined : resolveSpecifier(specifier, file, root);
  return (
    origin?.kind !== 'file' ||
    dependenciesOf(target, root).includes(origin.file) ||
    reachableFrom([origin.file], (at) => dependenciesOf(at, root)).has(target)
  );
}

function declaredName(node: TSESTree.Node): string | undefined {
  if (!isFunction(node)) return undefined;
  const { parent } = node;
  const id =
    node.id ?? ('key' in parent ? parent.key : parent.type === T.VariableDeclarator ? parent.id : undefined);
  return id && lastNameOf(id);
}

type Files = ReadonlyMap<string, SearchedFile>;
/** A call on the way to a begin, and the name of the function that makes it. */
type Target = Begin['calls'][number];

function targetsOf(files: Files, begins: readonly Begin[]): Target[] {
  const targets = begins.flatMap(({ calls }) => calls.filter(({ at }) => files.has(at.file)));
  const byName = new Map(targets.map(({ caller, at }) => [caller, at]));
  // `{ announce: publish }` gives a function a second name.
  for (const { text } of files.values()) {
    for (const [, caller, name = ''] of text.matchAll(/\b(\w+): *([a-z]\w*)\s*[,}]/g)) {
      const at = byName.get(name);
      if (at && !LIBRARY_METHODS.test(name) && text.includes(`/${parse(at.file).name}`)) {
        targets.push({ at, caller });
      }
    }
  }
  return targets;
}

/** The names that may also mean another function: a library's, or a single word that is used elsewhere. */
function ambiguousNamesOf(files: Files, begins: readonly Begin[], targets: readonly Target[]): string[] {
  const called = new Set(
    begins.flatMap(({ calls }) => calls.flatMap(({ caller }) => (caller === calls[0]?.caller ? [] : caller))),
  );
  const isCommon = (name: string): boolean =>
    targets.some(
      ({ at, caller }) => caller === name && isCommonName(name, at.file, files.get(at.file)?.root ?? ''),
    );
  return targets
    .flatMap(({ caller }) => caller ?? [])
    .filter(
      (name) =>
        LIBRARY_METHODS.test(name) ||
        (!/[A-Z]/.test(name) && (called.has(name) || looksLikeLogLevel(name) || isCommon(name))),
    );
}

/**
 * @param files - By their real paths.
 * @param followed - The locations of the calls that the analysis has followed.
 */
export function unfollowedCalls(
  files: Files,
  begins: readonly Begin[],
  followed: ReadonlySet<string>,
): UnfollowedCall[] {
  const targets = targetsOf(files, begins);
  const names = new Set(targets.flatMap(({ caller }) => caller ?? []));
  // The search below adds each name that another file declares too.
  const ambiguous = new Set(ambiguousNamesOf(files, begins, targets));
  const found: (UnfollowedCall & { readonly isCertain: boolean })[] = [];
  /** A file that is seen to call a function makes its other calls of it on paths that were not explored. */
  const traced = new Set<string>();
  for (const [file, searched] of files) {
    const { text, root } = searched;
    // Parsing is slow, so the text is searched first.
    const mayHaveCall =
      TRANSACTIONAL_SEND.test(text) ||
      [...text.matchAll(/(?<![\w$])[\w$]+(?=\s*[(<=:])/g)].some(({ 0: name, index }) => {
        if (!names.has(name)) return false;
        const own = targets.flatMap(({ at, caller }) => (caller === name ? at.file : []));
        return (
          !ambiguous.has(name) || own.some((target) => target === file || mayPointTo(text, index, target))
        );
      });
    const sourceCode = mayHaveCall ? searched.parse() : undefined;
    if (!sourceCode) continue;
    walk(sourceCode.ast, sourceCode.visitorKeys, (node) => {
      const name = node.type === T.CallExpression ? spelledName(node) : (declaredName(node) ?? '');
      const namesakes = names.has(name)
        ? targets.flatMap(({ at, caller }) => (caller === name ? at : []))
        : [];
      if (isFunction(node) && !namesakes.some((at) => at.file === file)) ambiguous.add(name);
      if (node.type !== T.CallExpression) return;
      if (followed.has(locationKey({ file, start: node.range[0], end: node.range[1] }))) {
        if (namesakes.length > 0) traced.add(`${file} ${name}`);
        return;
      }
      const at = { file, line: node.loc.start.line };
      const { receiver } = calledMethod(node) ?? {};
      const related = namesakes.filter(
        (target) =>
          mayUsePackageOf(file, target.file) &&
          mayProvide(importedFrom(sourceCode, node), file, target.file, root),
      );
      // `queue.poll()` is not the `poll()` of a file that nothing imports, and a consumer's is the client's.
      const isCoincidence = (target: Location): boolean =>
        (receiver !== undefined && looksLikeOtherClient(spelledName(receiver))) ||
        (!/[A-Z]/.test(name) && !mayBeImported(target.file, root));
      const others = related.filter((target) => target.file !== file && !isCoincidence(target));
      const named = related.find((target) => pointsTo(sourceCode, node, file, target.file));
      // An imported function is known to be another one.
      const isUnresolved = receiver !== undefined || importedFrom(sourceCode, node) === undefined;
      if (receiver && TRANSACTIONAL_SEND.test(`${spelledName(receiver)}.${name}(`)) {
        found.push({ at, name, target: undefined, isCertain: true });
      } else if (named ?? (isUnresolved && others[0])) {
        found.push({ at, name, target: named ?? others[0], isCertain: named !== undefined });
      }
    });
  }
  return found.filter(
    ({ at, name, isCertain }) => (isCertain || !ambiguous.has(name)) && !traced.has(`${at.file} ${name}`),
  );
}
