/*
 * Defaults that unknown data may override:
 *
 *   const config = { attempts: 1, ...options };
 *   Object.assign(config, options);
 *   config[key] = value;
 *
 * The object keeps each field as it is written, so two sends of `{ topic, ...rest }` have the same records.
 * `HeapObject.overrides` has the unknown value that the program gets when it reads such a field.
 */
import { heapObject, withOverrides, type HeapObject } from '../../domain/heap.ts';
import { isJoined } from '../../domain/join.ts';
import { structuralValueOf, isKeptInJoin, reachable } from '../../domain/reachability.ts';
import { prototypeChainOf } from '../../domain/prototypes.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { TermOperator } from '../../domain/term-operators.ts';
import {
  Flag,
  hasFlag,
  isImportedConstant,
  libraryNameOf,
  nameIn,
  ownersOf,
  freshTermsOf,
  union,
  type Term,
  type Value,
} from '../../domain/values.ts';
import { instructionsOf, isReturnedAt } from '../../ir/uses.ts';
import { isComputed } from './keys.ts';
import type { Frame, Interpreter, Position } from '../interpreter.ts';
import { runState } from '../run-state.ts';

/** Data that is written over an object: all the fields of `spread`, or one field under `key`. */
export type Overwrite = { readonly spread: Value } | { readonly key: Value };

/** A template such as `x-${name}` is no arbitrary name. Nor is a counter, a symbol or an enum member. */
const mayBeAnyName = (key: Value): boolean =>
  key.kind === 'term' &&
  key.op !== 'template' &&
  key.op !== '+' &&
  !hasFlag(key, Flag.Counter | Flag.Countdown) &&
  !isImportedConstant(key) &&
  !ownersOf(key).some((owner) => (libraryNameOf(owner) ?? nameIn(owner, 'built-in'))?.startsWith('Symbol'));

const TESTS: ReadonlySet<TermOperator> = new Set(['!', '===', '<', 'nullish', 'instanceof', 'any']);

/**
 * Whether an unknown value may have a field. In `...(label && { label })`, the unknown value is falsy, or
 * else the join of that and the literal. A module's namespace is spread only to re-export it.
 */
function mayTermHaveField({ facts }: State, source: Term, name: string): boolean {
  const { op, shape } = source;
  if (op === 'module' || TESTS.has(op) || isJoined(source)) return false;
  if (shape?.is === 'object' && !shape.rest && !shape.isPartial && !shape.fields.has(name)) return false;
  return !facts.some(({ term, holds }) => term === source && !holds);
}

function mayHaveField(
  interpreter: Interpreter,
  state: State,
  given: Value,
  name: string,
  depth = 4,
): boolean {
  const source = nameIn(given, 'module') === undefined ? interpreter.force(state, given) : given;
  if (source.kind === 'term') return mayTermHaveField(state, source, name);
  const object = depth > 0 ? state.get(source) : undefined;
  return [...(object?.fields ?? [])].some(([field, value]) => {
    if (field.startsWith('[...')) return mayHaveField(interpreter, state, value, name, depth - 1);
    // `[...1]` above holds an unknown spread. `[17]` has an unknown key: any name, unless `keys` knows more.
    const key = object?.keys?.get(field);
    return field === name || (key ? mayBeAnyName(key) : /^\[\d/.test(field));
  });
}

/** Whether a value is an empty list, or a function such as `() => {}` that uses no name. */
function isPlaceholder(state: State, owner: HeapObject, value: Value): boolean {
  if (value.kind === 'closure') return value.fn.names.size === 0;
  const object = value.kind === 'object' ? state.get(value) : undefined;
  // An instance's own lists are usually its buffers.
  return object?.kind === 'list' && object.items.length === 0 && !owner.prototype;
}

/**
 * Whether the project may set an option whose default is `placeholder`. It may if a second object literal
 * has that key, besides the default's own, or if another file mentions the name.
 */
function mayBeSet({ project }: Interpreter, name: string, placeholder: Value): boolean {
  const site = placeholder.kind === 'object' ? placeholder.site : undefined;
  const at = placeholder.kind === 'closure' ? placeholder.fn.at : site?.at;
  const home = (at && project.moduleOf(at.file)) ?? project.linted;
  const namesakes = instructionsOf(union(project.linted.functions, home.functions), 'object')
    .flatMap(({ properties }) => properties)
    .filter(({ key }) => typeof key === 'object' && key.constant === name);
  return namesakes.length > 1 || project.mayBeMentionedElsewhere(name, home.file);
}

/** Whether the linted file searches a list of this name, as in `config.fatalTypes.includes(error.type)`. */
const isSearched = ({ project }: Interpreter, name: string): boolean =>
  instructionsOf(project.linted.functions, 'call').some(
    ({ path }) => path.at(-2) === name && ['includes', 'indexOf', 'some'].includes(path.at(-1) ?? ''),
  );

/**
 * Whether a default may become unknown. A constant may, and so may a literal without a client or an error.
 *
 * Callbacks and lists keep their values: if `onError` or `retryOn: [TIMEOUT]` became unknown, the checks
 * would have to assume that they are right. There are two exceptions:
 * - A placeholder, such as `() => {}` or `[]`, that the project may set.
 * - An empty list that is not searched. Otherwise a loop over it would never run.
 */
function canBeOverridden(
  interpreter: Interpreter,
  state: State,
  owner: HeapObject,
  name: string,
  value: Value,
): boolean {
  if (value.kind === 'constant') return true;
  if (isPlaceholder(state, owner, value)) {
    return (value.kind !== 'closure' && !isSearched(interpreter, name)) || mayBeSet(interpreter, name, value);
  }
  const object = value.kind === 'object' ? state.get(value) : undefined;
  const isLiteral = object?.kind === 'record' && !object.prototype;
  return isLiteral && ![...reachable(interpreter.values, state, [value], 'data')].some(isKeptInJoin);
}

/** The fields of an object that other data may override, each with the unknown value that stands for it. */
export function overridesBy(
  interpreter: Interpreter,
  state: State,
  object: HeapObject,
  overwrite: Overwrite,
): [string, Value][] {
  if ('key' in overwrite && !mayBeAnyName(overwrite.key)) return [];
  const source = 'key' in overwrite ? overwrite.key : overwrite.spread;
  const overrides: [string, Value][] = [];
  for (const [name, value] of object.fields) {
    if (isComputed(name) || !canBeOverridden(interpreter, state, object, name, value)) continue;
    if ('spread' in overwrite && !mayHaveField(interpreter, state, source, name)) continue;
    const freshTerms = freshTermsOf(structuralValueOf(interpreter.values, state, value));
    overrides.push([name, interpreter.values.term('default', [value, source, ...freshTerms], { name })]);
  }
  return overrides;
}

const isError = (state: State, { prototype }: HeapObject): boolean =>
  libraryNameOf(prototypeChainOf(state, prototype).at(-1))?.endsWith('Error.prototype') === true;

/** Whether an object is made after a begin, and is returned or follows a send, commit or abort. */
function isResultOfTransaction({ sessions, last }: State, site: Site, frame: Frame | undefined): boolean {
  if (!sessions.some(({ phase }) => phase !== 'unknown')) return false;
  const isAfterOperation = last !== undefined && !['init', 'begin'].includes(last.table.operation);
  return isAfterOperation || (frame !== undefined && isReturnedAt(site.at, frame.closure.fn));
}

/** The first answer for each place stays, so that a retry reads the same values as the first attempt. */
const outcomeSites = runState(() => new Map<Site, boolean>());

/**
 * Whether an object may describe what has happened, as `{ ok: true, ...metadata }` does. Its constants are
 * then tags that nothing is meant to override. That is assumed of an error, of an object that follows an
 * error, and of one in a transaction that is returned or follows a send, commit or abort.
 */
export function mayBeOutcome(
  interpreter: Interpreter,
  state: State,
  object: HeapObject,
  { site, frame }: Position,
): boolean {
  const isOutcome =
    outcomeSites(interpreter).get(site) ??
    (state.errors.length > 0 || isError(state, object) || isResultOfTransaction(state, site, frame));
  outcomeSites(interpreter).set(site, isOutcome);
  return isOutcome;
}

/**
 * Records that data was written over an object, which may be shared.
 *
 * @param presets - The fields that are defaults even in an outcome: see {@link presetsIn}.
 */
export function overrideFields(
  interpreter: Interpreter,
  state: State,
  address: Value,
  overwrite: Overwrite,
  position: Position,
  presets: readonly string[] = [],
): void {
  const object = state.get(address);
  // A compiler copies the exports of one module to another under computed keys.
  if (!object || ('key' in overwrite && interpreter.project.isInstalled(position.site.at.file))) return;
  const overrides = overridesBy(interpreter, state, object, overwrite).filter(
    ([name]) => presets.includes(name) || !mayBeOutcome(interpreter, state, object, position),
  );
  if (overrides.length === 0) return;
  state.set(address, withOverrides(state.heap.get(address) ?? heapObject('patch'), overrides));
}

/** The fields of a shared object such as `DEFAULTS`, which count as defaults. None after an error. */
export const presetsIn = (state: State, source: Value): string[] =>
  state.errors.length === 0 ? [...(state.shared.get(source)?.fields.keys() ?? [])] : [];

/**
 * The unknown value of a field that may have been overridden. A field that the program assigns itself, as in
 * `context.isCommitting = true`, is its own state and no option. A number may be both, as in `retries--`.
 */
export function overrideOf(
  interpreter: Interpreter,
  state: State,
  address: Value,
  name: string,
): Value | undefined {
  const onPath = state.heap.get(address);
  const override =
    onPath?.overrides?.get(name) ??
    (onPath?.fields.has(name) ? undefined : state.get(address)?.overrides?.get(name));
  if (!override || interpreter.project.propertyWriters(name).length === 0) return override;
  const written = onPath?.kind === 'patch' ? undefined : onPath?.fields.get(name);
  return written?.kind === 'constant' && typeof written.value === 'number' ? override : undefined;
}

/**
 * The constant behind an overridable default, such as 1 for `{ limit: 1, ...options }.limit`. Any other value
 * is returned as it is. Records and concurrency limits are compared in this form.
 */
export function asWritten(value: Value): Value {
  const [written] = value.kind === 'term' && value.op === 'default' ? value.args : [];
  return written?.kind === 'constant' ? written : value;
}

/** The outcome of a test such as `!config.bail` if the flag has its default. Undefined for any other test. */
export function outcomeByDefault(test: Value): boolean | undefined {
  if (test.kind !== 'term') return undefined;
  const [left, right] = test.args;
  if (test.op === '!' || (test.op === '===' && right?.kind === 'constant')) {
    const flag = left && outcomeByDefault(left);
    // `!flag` is treated as `flag === false`.
    const expected = right?.kind === 'constant' && right.value;
    return flag === undefined ? undefined : flag === expected;
  }
  const written = asWritten(test);
  return written.kind === 'constant' && typeof written.value === 'boolean' ? written.value : undefined;
}
