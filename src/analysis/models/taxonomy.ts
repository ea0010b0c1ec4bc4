/* This package's own `./taxonomy` export. Its look-ups are answered by calling the real functions. */
import { knownNames, rowsCalled } from '../../clients/called.ts';
import { profiles, rowsSpelled, spellingsOf } from '../../clients/index.ts';
import * as taxonomy from '../../taxonomy/index.ts';
import { heapObject } from '../domain/heap.ts';
import { Site } from '../domain/sites.ts';
import type { Outcome } from '../domain/state.ts';
import { fieldNameOf, type Value } from '../domain/values.ts';
import { caughtErrors } from '../engine/errors/error-flow.ts';
import { endPath } from '../engine/limits/abandoned-paths.ts';
import { isErrorKey, lookUpByError } from '../engine/tables/look-ups.ts';
import type { Invocation, Interpreter, Native } from '../engine/interpreter.ts';
import { equals } from '../engine/operators.ts';
import { uninterpreted } from '../engine/calls/unknown-calls.ts';
import type { Primitive } from '../ir/instructions.ts';
import { computing } from './intrinsics.ts';
import { runState } from '../engine/run-state.ts';

const MODULE = 'eslint-plugin-kafka-transactions/taxonomy:';

type LookUp = (...args: never[]) => unknown;

const FUNCTIONS: ReadonlyMap<string, LookUp> = new Map(
  Object.entries({
    apiOf: taxonomy.apiOf,
    categoryDoc: taxonomy.categoryDoc,
    categoryOf: taxonomy.categoryOf,
    isCanonicalName: taxonomy.isCanonicalName,
    isRetriable: taxonomy.isRetriable,
    isRowId: taxonomy.isRowId,
    leavesProducerUsable: taxonomy.leavesProducerUsable,
    rowByProtocolCode: taxonomy.rowByProtocolCode,
    rowByProtocolName: taxonomy.rowByProtocolName,
    rowOf: taxonomy.rowOf,
    rowsCalled,
    rowsRaisedBy: taxonomy.rowsRaisedBy,
    rowsSpelled,
    rowsUnder: taxonomy.rowsUnder,
    spellingsOf,
    supersOf: taxonomy.supersOf,
  }).map(([name, lookUp]) => [MODULE + name, lookUp]),
);

const DATA: ReadonlyMap<string, readonly unknown[]> = new Map<string, readonly unknown[]>([
  [`${MODULE}rows`, taxonomy.rows],
  [`${MODULE}categories`, taxonomy.CATEGORIES],
  [`${MODULE}operations`, taxonomy.OPERATIONS],
]);

const addresses = runState(() => new Map<string, Value>());

/** Puts plain data in the shared heap. Equal data has one address. */
function valueOf(interpreter: Interpreter, data: unknown): Value {
  if (typeof data !== 'object' || data === null) return interpreter.values.constant(data as Primitive);
  const key = JSON.stringify(data);
  const known = addresses(interpreter).get(key);
  if (known) return known;
  const address = interpreter.values.ref(new Site(interpreter.project.linted.main.at));
  const fields = new Map(Object.entries(data).map(([name, part]) => [name, valueOf(interpreter, part)]));
  interpreter.shared.set(
    address,
    Array.isArray(data)
      ? heapObject('list', { items: [...fields.values()] })
      : heapObject('record', { fields }),
  );
  addresses(interpreter).set(key, address);
  return address;
}

/** Undefined if the function throws, as `rowOf` does for a name that has no row. */
function answer(interpreter: Interpreter, lookUp: LookUp, args: readonly Primitive[]): Value | undefined {
  try {
    return valueOf(interpreter, lookUp(...(args as never[])));
  } catch {
    return undefined;
  }
}

/** Every value that the field of an error can have and that a look-up may know. */
function possibleKeys(): Primitive[] {
  const codes = taxonomy.rows.flatMap(({ id, protocolCode }) => [
    ...(protocolCode === null ? [] : [protocolCode]),
    ...profiles.flatMap((client) => spellingsOf(id, client.id).codes),
  ]);
  return [...new Set([...knownNames(), ...codes, ...codes.map(String), true, false])];
}

/** For each function and its other arguments, the keys whose answer is not that for an unknown key. */
const tables = runState(() => new Map<string, (readonly [Value, Value])[]>());

/** Answers a look-up whose argument `key` comes from an error, with one row for each possible key. */
function callByError(
  interpreter: Interpreter,
  call: Invocation,
  lookUp: LookUp,
  args: readonly Primitive[],
  key: Value,
): Outcome[] {
  const position = call.args.indexOf(key);
  // Stands for the answer of a look-up that throws. Such a path is not followed.
  const thrown = interpreter.values.term('unknown');
  const answerFor = (candidate: Primitive): Value =>
    answer(interpreter, lookUp, args.with(position, candidate)) ?? thrown;
  // No row has an empty name, so this is the answer for any unknown key.
  const absent = answerFor('');

  const id = [lookUp.name, ...args].join();
  const table =
    tables(interpreter).get(id) ??
    possibleKeys()
      .map((candidate) => [interpreter.values.constant(candidate), answerFor(candidate)] as const)
      .filter(([, value]) => value !== absent && value !== thrown);
  tables(interpreter).set(id, table);

  // Compared directly, a field such as `error.code` also equals the error's Java name. Only `name` can really
  // hold that.
  const subject = fieldNameOf(key) === 'name' ? key : interpreter.values.term('verbatim', [key]);
  const rows = table.map(([rowKey, value]) => ({ test: equals(interpreter, subject, rowKey), value }));
  return lookUpByError(interpreter, call.state, rows, call.site, absent).flatMap((outcome) =>
    outcome.value === thrown
      ? endPath(interpreter, { state: outcome.state, site: call.site }, 'model')
      : outcome,
  );
}

export function findTaxonomyFunction(name: string): Native | undefined {
  const lookUp = FUNCTIONS.get(name);
  return (
    lookUp &&
    computing((interpreter, call) => {
      const given = call.args.map((arg) => interpreter.force(call.state, arg));
      const args = given.map((arg) => (arg.kind === 'constant' ? arg.value : undefined));
      const [key, secondUnknown] = [
        ...given.filter(({ kind }) => kind !== 'constant'),
        ...(call.rest ? [call.rest] : []),
      ];
      if (key && !secondUnknown && isErrorKey(key)) return callByError(interpreter, call, lookUp, args, key);
      const known = key ? undefined : answer(interpreter, lookUp, args);
      // The answer may depend on the error that is being handled, so a branch on it is uncertain.
      return (
        known ??
        uninterpreted(interpreter, interpreter.values.library(name), call, 'call', {
          taint: caughtErrors(call.state),
        })
      );
    })
  );
}

export function taxonomyDataOf(interpreter: Interpreter, name: string): Value | undefined {
  const data = DATA.get(name);
  return data && valueOf(interpreter, data);
}
