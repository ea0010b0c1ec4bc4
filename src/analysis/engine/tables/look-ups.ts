/*
 * Looks up a key that is made from an error, as in `TABLE[error.code]`. Each row becomes a test of the error.
 */
import { joinChoices } from '../../domain/errors.ts';
import { contentsOf } from '../../domain/heap.ts';
import type { Site } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import { Flag, hasFlag, isErrorPath, nameIn, type Value } from '../../domain/values.ts';
import { assume } from '../conditions.ts';
import { updateOrigins } from '../errors/error-flow.ts';
import { isComputed, isOversizedKey } from '../objects/keys.ts';
import { noteOversizedTable } from '../limits/abandoned-paths.ts';
import type { Interpreter } from '../interpreter.ts';
import { equals, isMissing } from '../operators.ts';
import { asErrorClass } from '../calls/results.ts';
import { noteRows } from './tables.ts';

export interface LookUpRow {
  /** Whether the error selects this row. */
  readonly test: Value;
  readonly value: Value;
}

const CONVERSIONS: ReadonlySet<string> = new Set(['template', '+', 'method', 'built-in']);

/**
 * Whether a value is a field of an error, or is computed from such fields and constants, as
 * `send:${error.type}` is.
 */
export function isErrorKey(key: Value): boolean {
  if (key.kind !== 'term' || key.taint === 0) return false;
  const { op, args } = key;
  return CONVERSIONS.has(op)
    ? args.every((arg) => arg.kind === 'constant' || isErrorKey(arg))
    : isErrorPath(key);
}

/** Whether a key, converted to a string, is `name`. */
export function keyEquals(interpreter: Interpreter, key: Value, name: string): Value {
  const { values } = interpreter;
  // In `TABLE[String(error.code)]`, the subject is `error.code`. `args[0]` is the receiver of the built-in.
  const subject = key.kind === 'term' && nameIn(key, 'built-in') === 'String' ? key.args[1] : key;
  // A field of an error is a word or a number, so it needs no conversion, unless the name is like `true`.
  // Comparing it directly also recognises the codes that the settings declare.
  if (isErrorPath(subject) && subject.op === 'field' && !/^(?:true|false|undefined|null)$/.test(name)) {
    const isInteger = /^-?\d+$/.test(name);
    return equals(interpreter, subject, values.constant(isInteger ? Number(name) : name));
  }
  return equals(interpreter, values.term('template', [key]), values.constant(name));
}

/**
 * The properties of a record or a list, including those of imported records that are spread into it.
 * Undefined unless all are known.
 */
function propertiesOf(
  interpreter: Interpreter,
  state: State,
  address: Value,
  enclosing: readonly Value[] = [],
): Map<string, Value> | undefined {
  const table = enclosing.includes(address) ? undefined : state.get(address); // It may spread itself.
  if (table?.kind === 'list' && table.isExact) {
    return new Map(table.items.map((item, index) => [String(index), item]));
  }
  if (table?.kind !== 'record') return undefined;

  const properties = new Map<string, Value>();
  let hasSpread = false;
  for (const [name, value] of table.fields) {
    const isSpread = name.startsWith('[...');
    if (isSpread) {
      const spread = propertiesOf(interpreter, state, interpreter.force(state, value), [
        ...enclosing,
        address,
      ]);
      if (!spread) return undefined;
      for (const entry of spread) properties.set(...entry);
      hasSpread = true;
    } else if (isComputed(name)) {
      return undefined;
    } else {
      properties.set(name, value);
    }
  }
  return table.isOpen && !hasSpread ? undefined : properties;
}

function rowsOf(interpreter: Interpreter, state: State, address: Value, key: Value): LookUpRow[] | undefined {
  const table = state.get(address);
  if (table?.kind !== 'map') {
    const properties = propertiesOf(interpreter, state, address);
    return (
      properties &&
      [...properties].map(([name, value]) => ({ test: keyEquals(interpreter, key, name), value }))
    );
  }
  const rows = [...table.fields].flatMap(([name, value]) => {
    const rowKey = table.keys?.get(name);
    const isKnown = rowKey && (rowKey.kind !== 'term' || isMissing(rowKey) || rowKey.shape?.is === 'member');
    return isKnown ? { test: equals(interpreter, key, rowKey), value } : [];
  });
  return table.isOpen || rows.length < table.fields.size ? undefined : rows;
}

/**
 * The rows of a record, a list or a map. Undefined unless the key is made from an error and all the table's
 * keys are known.
 */
export function rowsFor(
  interpreter: Interpreter,
  state: State,
  address: Value,
  key: Value,
  site: Site,
): LookUpRow[] | undefined {
  const table = isErrorKey(key) ? state.get(address) : undefined;
  if (!table) return undefined;
  if (
    [...table.fields.keys()].some(isOversizedKey) ||
    contentsOf(table).some((part) => hasFlag(part, Flag.Oversized))
  ) {
    noteOversizedTable(interpreter, state, site);
  }
  return rowsOf(interpreter, state, address, key);
}

/** Whether the error selects one of the rows. */
export function selectsAny(interpreter: Interpreter, rows: readonly LookUpRow[]): Value {
  const tests = rows.map(({ test }) => test);
  return tests.length > 1
    ? interpreter.values.term('any', tests)
    : (tests[0] ?? interpreter.values.constant(false));
}

/**
 * Replaces the choices of a look-up's single tests by one, whose `side` says whether the table has the error.
 * Without a `side`, it only removes them.
 */
export function noteChoice(state: State, taint: number, site: Site, side?: boolean): void {
  updateOrigins(state, taint, ({ choices, mask, handler }) => ({
    choices: joinChoices(
      choices.filter((choice) => choice.site.caller !== site),
      side === undefined ? [] : [{ site, side, mask, handler }],
    ),
  }));
}

/**
 * Forks the path once for each distinct value of the rows, and once more, with `absent`, for the errors that
 * select no row.
 */
export function lookUpByError(
  interpreter: Interpreter,
  state: State,
  rows: readonly LookUpRow[],
  site: Site,
  absent: Value = interpreter.values.undefined,
): Outcome[] {
  const byValue = new Map<Value, LookUpRow[]>();
  let taint = 0;
  for (const row of rows) {
    byValue.getOrInsert(row.value, []).push(row);
    taint |= row.test.taint;
  }
  noteRows(interpreter, [...byValue.keys()]);
  const outcomes: Outcome[] = [];
  const { facts } = state;
  let rest = state;
  for (const [value, group] of byValue) {
    const [yes, no] = assume(interpreter, rest, selectsAny(interpreter, group), site.child(value, site.at));
    if (yes) {
      noteChoice(yes, taint, site, true);
      outcomes.push(returning(yes, asErrorClass(interpreter, value)));
    }
    if (!no) return outcomes;
    // A path keeps only its latest few facts and choices. Those about the rows are dropped to keep the
    // others.
    no.facts = facts;
    noteChoice(no, taint, site);
    rest = no;
  }
  noteChoice(rest, taint, site, false);
  return [...outcomes, returning(rest, asErrorClass(interpreter, absent))];
}

/** Reads `table[key]` or `table.get(key)`. Undefined where {@link rowsFor} is. */
export function readByError(
  interpreter: Interpreter,
  state: State,
  table: Value,
  key: Value,
  site: Site,
): Outcome[] | undefined {
  const rows = rowsFor(interpreter, state, table, key, site);
  for (const { test } of rows ?? []) {
    if (test.kind === 'term' && isErrorPath(test.args[0])) {
      interpreter.events.tested(state, test, site, false);
    }
  }
  return rows && lookUpByError(interpreter, state, rows, site);
}
