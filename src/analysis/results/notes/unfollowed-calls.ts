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
import { looksLikeLogLevel } from '../../name-guesses/logging.ts';
import { GENERAL_NOUNS, LIBRARY_METHODS } from '../../name-guesses/control-flow.ts';
import { looksLikeOtherClient, TRANSACTIONAL_SEND } from '../../name-guesses/clients.ts';
import { dependenciesIn, manifestIn, packageFolderOf } from '../../project/resolution/manifest.ts';
import { mayBeImported } from '../../project/package-index.ts';
import { resolveSpecifier } from '../../project/resolution/resolver.ts';
import { dependenciesOf } from '../../selection/transaction-files.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { locationKey } from '../line-key.ts';
import { isCommonName } from '../../selection/names/common-names.ts';
import type { Begin } from '../../result.ts';
import type { Location } from '../../ir/instructions.ts';
import { spelledName } from './kafka-lookalikes.ts';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../../../support/syntax/estree.ts';
import { importedFrom } from '../../../support/syntax/imported-from.ts';
import { isFunction } from '../../../support/syntax/node-kinds.ts';
import { calledMethod, lastNameOf } from '../../../support/syntax/static-name.ts';
import { walk } from '../../../support/syntax/walk.ts';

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

/** A name such as `create`, as opposed to `publishOrder`. */
export const isSingleWord = (name: string): boolean => !/[A-Z]/.test(name);

/** How much of the text before a method's name is searched for its receiver. */
const RECEIVER_CHARACTERS = 120;
const RECEIVER_WORDS = 4;

/** A whole name that is called or declared: `publish` in `publish(`, `publish<`, `publish =`, `publish:`. */
const CALLED_OR_DECLARED_NAME = /(?<![\w$])[\w$]+(?=\s*[(<=:])/g;

/**
 * Whether a receiver such as `orders`, `get(OrderService)` or `resolve('orderService')` is named after a
 * file.
 */
function isNamedAfter(source: Source, receiver: TSESTree.Node, file: string): boolean {
  const [injectionToken] = receiver.type === T.CallExpression ? receiver.arguments : [];
  if (!injectionToken) return spellsFile(spelledName(receiver), file);
  return spellsFile(lastNameOf(injectionToken) ?? source.getText(injectionToken), file);
}

/** `orders` spells `orders.js` and `orders.service.ts`. */
function spellsFile(word: string, file: string): boolean {
  const name = lettersOf(word);
  const base = lettersOf(parse(file).name);
  return name.length > 2 && !GENERAL_NOUNS.test(name) && (base.endsWith(name) || base === `${name}service`);
}

/** Whether the spelling of a call in `file` points to the function of its name in `target`. */
function pointsTo(source: Source, call: TSESTree.CallExpression, file: string, target: string): boolean {
  const { receiver } = calledMethod(call) ?? {};
  const isRecursive = (): boolean =>
    source.getAncestors(call).some((node) => declaredName(node) === spelledName(call));
  if (file === target) return (!receiver || receiver.type === T.ThisExpression) && !isRecursive();
  if (!receiver) {
    const specifier = importedFrom(source, call);
    return specifier !== undefined && modulePathOf(join(file, '..', specifier)) === modulePathOf(target);
  }
  return isNamedAfter(source, receiver, target);
}

/**
 * Tests the text before the name at `offset` for what {@link pointsTo} needs, which spares parsing most
 * files.
 */
function mayPointTo(text: string, offset: number, target: string): boolean {
  // A call without a receiver needs an import of the target, such as `'./order-service'`.
  if (text[offset - 1] !== '.') return text.includes(`/${parse(modulePathOf(target)).base}`);
  const words = text.slice(Math.max(0, offset - RECEIVER_CHARACTERS), offset).match(/[\w$-]+/g) ?? [];
  return words.slice(-RECEIVER_WORDS).some((word) => spellsFile(word, target));
}

/** Whether a file is in the package of another, or in one that depends on it. */
function mayUsePackageOf(file: string, other: string): boolean {
  const folderOf = (path: string): string => packageFolderOf(dirname(path), parse(path).root);
  const user = folderOf(file);
  const owner = folderOf(other);
  return user === owner || dependenciesIn(user).has(String(manifestIn(owner)?.['name']));
}

export const areInRelatedPackages = (file: string, other: string): boolean =>
  mayUsePackageOf(file, other) || mayUsePackageOf(other, file);

/**
 * Whether an imported callee may be a function of `target`. If the import is a file of the project, that file
 * must lead to `target`, or be imported by it, as a registry is.
 */
function mayProvide(specifier: string | undefined, file: string, target: string, root: string): boolean {
  const origin = specifier === undefined ? undefined : resolveSpecifier(specifier, file, root);
  return (
    origin?.kind !== 'file' ||
    dependenciesOf(target, root).includes(origin.file) ||
    reachableFrom([origin.file], (at) => dependenciesOf(at, root)).has(target)
  );
}

/** The name of a function, or of the member or variable that it is assigned to. */
function declaredName(node: TSESTree.Node): string | undefined {
  if (!isFunction(node)) return undefined;
  if (node.id) return lastNameOf(node.id);
  const { parent } = node;
  if ('key' in parent) return lastNameOf(parent.key);
  return parent.type === T.VariableDeclarator ? lastNameOf(parent.id) : undefined;
}

type Files = ReadonlyMap<string, SearchedFile>;
/** A call on the way to a begin, and the name of the function that makes it. */
type Target = Begin['calls'][number];

function targetsOf(files: Files, begins: readonly Begin[]): Target[] {
  const targets = begins.flatMap(({ calls }) => calls.filter(({ at }) => files.has(at.file)));
  const byName = new Map(targets.map(({ caller, at }) => [caller, at]));
  // `{ announce: publish }` gives a function a second name, if this file seems to import that of `publish`.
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
  // The functions that an entry point calls on its way to a begin.
  const called = new Set(
    begins.flatMap(({ calls }) => calls.flatMap(({ caller }) => (caller === calls[0]?.caller ? [] : caller))),
  );
  const isCommon = (name: string): boolean =>
    targets.some(
      ({ at, caller }) => caller === name && isCommonName(name, at.file, files.get(at.file)?.root ?? ''),
    );
  const isAmbiguous = (name: string): boolean => {
    if (LIBRARY_METHODS.test(name)) return true;
    return isSingleWord(name) && (called.has(name) || looksLikeLogLevel(name) || isCommon(name));
  };
  return targets.flatMap(({ caller }) => caller ?? []).filter(isAmbiguous);
}

/** A call that may be unfollowed. Without `isCertain`, only its name matches, and must not be ambiguous. */
type Candidate = UnfollowedCall & { readonly isCertain: boolean };

interface ParsedFile {
  readonly file: string;
  readonly root: string;
  readonly source: Source;
}

/** @param namesakes - The places where a function with the call's name leads to a begin. */
function candidateAt(
  call: TSESTree.CallExpression,
  namesakes: readonly Location[],
  { file, root, source }: ParsedFile,
): Candidate | undefined {
  const name = spelledName(call);
  const at = { file, line: call.loc.start.line };
  const { receiver } = calledMethod(call) ?? {};
  if (receiver && TRANSACTIONAL_SEND.test(`${spelledName(receiver)}.${name}(`)) {
    return { at, name, target: undefined, isCertain: true };
  }

  const related = namesakes.filter(
    (target) =>
      mayUsePackageOf(file, target.file) && mayProvide(importedFrom(source, call), file, target.file, root),
  );
  const named = related.find((target) => pointsTo(source, call, file, target.file));
  if (named) return { at, name, target: named, isCertain: true };

  // An imported function is known to be another one.
  if (!receiver && importedFrom(source, call) !== undefined) return undefined;
  // The `poll()` of a consumer is the client's.
  if (receiver && looksLikeOtherClient(spelledName(receiver))) return undefined;
  // `queue.poll()` is not the `poll()` of a file that nothing imports.
  const isCoincidence = (target: Location): boolean =>
    isSingleWord(name) && !mayBeImported(target.file, root);
  const guessed = related.find((target) => target.file !== file && !isCoincidence(target));
  return guessed && { at, name, target: guessed, isCertain: false };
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
  const placesByName = new Map<string, Location[]>();
  for (const { at, caller } of targets) {
    if (caller !== undefined) placesByName.getOrInsert(caller, []).push(at);
  }
  // The search below adds each name that another file declares too.
  const ambiguous = new Set(ambiguousNamesOf(files, begins, targets));
  const candidates: Candidate[] = [];
  /** The file and name of each followed call. Other calls of that name there are not reported. */
  const traced = new Set<string>();

  /** Parsing is slow, so the text is searched first. */
  function mayHaveCall(file: string, text: string): boolean {
    if (TRANSACTIONAL_SEND.test(text)) return true;
    return [...text.matchAll(CALLED_OR_DECLARED_NAME)].some(({ 0: name, index }) => {
      const namesakes = placesByName.get(name);
      if (!namesakes) return false;
      if (!ambiguous.has(name)) return true;
      return namesakes.some((target) => target.file === file || mayPointTo(text, index, target.file));
    });
  }

  function noteDeclaration(name: string, file: string): void {
    const isTarget = placesByName.get(name)?.some((at) => at.file === file);
    if (!isTarget) ambiguous.add(name);
  }

  function noteCall(call: TSESTree.CallExpression, parsed: ParsedFile): void {
    const { file } = parsed;
    const name = spelledName(call);
    const namesakes = placesByName.get(name) ?? [];
    if (followed.has(locationKey({ file, start: call.range[0], end: call.range[1] }))) {
      if (namesakes.length > 0) traced.add(`${file} ${name}`);
      return;
    }
    const candidate = candidateAt(call, namesakes, parsed);
    if (candidate) candidates.push(candidate);
  }

  for (const [file, searched] of files) {
    const source = mayHaveCall(file, searched.text) ? searched.parse() : undefined;
    if (!source) continue;
    walk(source.ast, source.visitorKeys, (node) => {
      if (isFunction(node)) noteDeclaration(declaredName(node) ?? '', file);
      else if (node.type === T.CallExpression) noteCall(node, { file, root: searched.root, source });
    });
  }

  return candidates.filter(
    ({ at, name, isCertain }) => (isCertain || !ambiguous.has(name)) && !traced.has(`${at.file} ${name}`),
  );
}
