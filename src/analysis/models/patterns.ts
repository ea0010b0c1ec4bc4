/* The patterns of ts-pattern. Matching one makes the tests that a hand-written condition would. */
import { heapObject, type HeapObject } from '../domain/heap.ts';
import { reachable } from '../domain/reachability.ts';
import { returning, type Outcome, type State } from '../domain/state.ts';
import { isCallable, libraryNameOf, constantTextOf, type Value } from '../domain/values.ts';
import { allocate } from '../engine/collections/collections.ts';
import { assume } from '../engine/conditions.ts';
import { caughtErrors } from '../engine/errors/error-flow.ts';
import { hasConstantKeys } from '../engine/objects/keys.ts';
import { innerCall, type Invocation, type Interpreter, type Native } from '../engine/interpreter.ts';
import { hasProperty, load, outcomesOf } from '../engine/objects/objects.ts';
import { evaluate, isMissing, testNullish, negate } from '../engine/operators.ts';
import { computing } from './intrinsics.ts';

const MEMBER = /^ts-pattern:(?:P|Pattern)\.(?:(.+)\.)?(\w+)$/;

/**
 * The hidden fields of a pattern that a call has made. For `P.string.endsWith('X')`, the operator is
 * `endsWith`, the base is `P.string`, and the object's items are the arguments.
 */
const OPERATOR = '[operator]';
const BASE = '[base]';

const MAX_NESTING = 8;
const TYPES: ReadonlySet<string> = new Set(['string', 'number', 'boolean', 'bigint']);
const COMPARISONS: ReadonlyMap<string, string> = new Map(
  Object.entries({ lt: '<', lte: '<=', gt: '>', gte: '>=' }),
);

/** Runs a test on a path. Each outcome that does not throw is `true` or `false`. */
type Test = (state: State) => Outcome[];

const isTrue = ({ value }: Outcome): boolean => value.kind === 'constant' && value.value === true;

const andThen = (outcomes: readonly Outcome[], next: (value: Value) => Test): Outcome[] =>
  outcomes.flatMap((outcome) => (outcome.isThrow ? outcome : next(outcome.value)(outcome.state)));

/** The wildcards that match `undefined`, and the operators that can. */
const MATCH_UNDEFINED: ReadonlySet<string> = new Set(['_', 'any', 'unknown', 'nullish', 'not', 'when']);

/** Whether a modelled pattern may match `undefined`, as `P.not('X')` does and `P.string` does not. */
function mayMatchUndefined(interpreter: Interpreter, state: State, lazyPattern: Value, depth = 0): boolean {
  const pattern = interpreter.force(state, lazyPattern);
  if (pattern === interpreter.values.undefined || isMissing(pattern)) return true;
  const object = depth < MAX_NESTING ? state.get(pattern) : undefined;
  const name = constantTextOf(object?.fields.get(OPERATOR)) ?? MEMBER.exec(libraryNameOf(pattern) ?? '')?.[2];
  if (name === undefined) return false;
  if (name === 'optional' || MATCH_UNDEFINED.has(name)) return true;
  const mayMatch = (part: Value): boolean => mayMatchUndefined(interpreter, state, part, depth + 1);
  const base = object?.fields.get(BASE);
  if (base) return mayMatch(base);
  const parts = object?.items ?? [];
  if (name === 'union') return parts.some(mayMatch);
  if (name === 'intersection') return parts.every(mayMatch);
  // In `P.select(name, pattern)`, the optional name is skipped.
  return name === 'select' && parts.slice(constantTextOf(parts[0]) === undefined ? 0 : 1).every(mayMatch);
}

/**
 * Whether a field's pattern needs a separate test that the key exists. ts-pattern requires the key, except
 * for `P.optional()`. Most patterns imply it, because they do not match the `undefined` of an absent key.
 */
const dependsOnKey = (interpreter: Interpreter, state: State, pattern: Value): boolean =>
  constantTextOf(state.get(interpreter.force(state, pattern))?.fields.get(OPERATOR)) !== 'optional' &&
  mayMatchUndefined(interpreter, state, pattern);

class Matcher {
  private readonly interpreter: Interpreter;
  private readonly call: Invocation;
  private readonly value: Value;
  private readonly depth: number;

  constructor(interpreter: Interpreter, call: Invocation, value: Value, depth = 0) {
    this.interpreter = interpreter;
    this.call = call;
    this.value = value;
    this.depth = depth;
  }

  #holds(condition: Value): Test {
    const { interpreter } = this;
    const { site } = this.call;
    return (state) =>
      // `assume` gives the path on which the condition is true first.
      assume(interpreter, state, condition, site.child(condition, site.at)).flatMap((path, index) =>
        path ? returning(path, interpreter.values.constant(index === 0)) : [],
      );
  }

  /**
   * Runs the tests in turn, for as long as they give `answer`: `true` makes it an "and", and `false` an "or".
   * Without tests, the result is `answer`.
   */
  #while(answer: boolean, tests: readonly Test[]): Test {
    return (state) =>
      tests.reduce(
        (outcomes, test) =>
          outcomes.flatMap((outcome) =>
            !outcome.isThrow && isTrue(outcome) === answer ? test(outcome.state) : outcome,
          ),
        [returning(state, this.interpreter.values.constant(answer))],
      );
  }

  #compares(operator: string, other: Value, subject = this.value): Test {
    return (state) =>
      this.#holds(evaluate(this.interpreter, state, operator, [subject, other], this.call.site))(state);
  }

  /**
   * A pattern without a model may match or not. In a handler, that makes the findings behind it uncertain.
   */
  #undecided(pattern: Value): Test {
    const { interpreter, value } = this;
    return (state) =>
      this.#holds(interpreter.values.term('holding', [pattern, value], { taint: caughtErrors(state) }))(
        state,
      );
  }

  #wildcard(state: State, name: string): Test | undefined {
    const { interpreter, value, call } = this;
    if (name === '_' || name === 'any' || name === 'unknown') return this.#while(true, []);
    if (name === 'nullish') return this.#holds(testNullish(interpreter, value));
    if (name === 'nonNullable') return this.#holds(negate(interpreter, testNullish(interpreter, value)));
    const type = evaluate(interpreter, state, 'typeof', [value], call.site);
    return TYPES.has(name) ? this.#compares('===', interpreter.values.constant(name), type) : undefined;
  }

  #operator(name: string, args: readonly Value[]): Test | undefined {
    const { interpreter, call, value } = this;
    const [first = interpreter.values.undefined, second = first] = args;
    const inner = new Matcher(interpreter, call, value, this.depth + 1);
    const comparison = COMPARISONS.get(name);
    switch (name) {
      case 'union':
        return inner.any(args);
      case 'intersection':
        return this.#while(
          true,
          args.map((arg) => inner.#matches(arg)),
        );
      case 'optional':
        return inner.any([interpreter.values.undefined, first]);
      case 'not':
        return (state) =>
          andThen(inner.#matches(first)(state), (answer) => this.#holds(negate(interpreter, answer)));
      case 'select':
        // The name and the pattern in `P.select(name, pattern)` are both optional.
        return args.length === (constantTextOf(first) === undefined ? 0 : 1)
          ? this.#while(true, [])
          : inner.#matches(second);
      case 'when': {
        const invocation = innerCall(interpreter, call, call.site.child(first, call.site.at), [value]);
        return (state) =>
          andThen(interpreter.call(first, { ...invocation, state }), (answer) => this.#holds(answer));
      }
      case 'instanceOf':
        return this.#compares('instanceof', first);
      case 'between':
        return this.#while(true, [this.#compares('>=', first), this.#compares('<=', second)]);
      case 'startsWith':
      case 'endsWith':
      case 'includes':
      case 'regex':
        return (state) => {
          const options = {
            name: name === 'regex' ? 'match' : name,
            taint: value.taint || caughtErrors(state),
          };
          return this.#holds(
            interpreter.values.term('method', [value, interpreter.force(state, first)], options),
          )(state);
        };
      default:
        return comparison === undefined ? undefined : this.#compares(comparison, first);
    }
  }

  /**
   * A pattern that a function of `P` has made. One that is chained to another, as in `P.number.gt(0)`,
   * refines it.
   */
  #made(name: string, { fields, items }: HeapObject): Test | undefined {
    const base = fields.get(BASE);
    if (!base) return this.#operator(name, items);
    if (name === 'optional') return this.#operator(name, [base]);
    // A union of one pattern matches just that pattern.
    const [first, second] = [this.#operator('union', [base]), this.#operator(name, items)];
    return first && second && this.#while(true, [first, second]);
  }

  /** Tests `key in owner`, where the matched value is `owner[key]`. */
  #isKeyOf(owner: Value, key: Value): Test {
    const { interpreter, call } = this;
    return (state) => {
      const known = hasProperty(interpreter, state, key, owner, call);
      if (known) return this.#holds(known)(state);
      const isDefined = this.#compares(
        '!==',
        interpreter.values.undefined,
        interpreter.force(state, this.value),
      );
      // A key can exist with the value `undefined`, as `cause` does in the errors of kafkajs. The other
      // fields of an error are absent unless they have a value.
      const mayBeUndefined = owner.kind !== 'term' || constantTextOf(key) === 'cause';
      return this.#while(false, [isDefined, ...(mayBeUndefined ? [this.#undecided(key)] : [])])(state);
    };
  }

  /** An object or a tuple of patterns. */
  #structure(object: HeapObject): Test | undefined {
    const { interpreter, call, value, depth } = this;
    const { kind, fields, items, isExact } = object;
    if (!isExact || !hasConstantKeys(object)) return undefined;
    if (value.kind === 'constant') return this.#while(false, []);
    const parts =
      kind === 'list'
        ? [['length', interpreter.values.constant(items.length)] as const, ...items.entries()]
        : [...fields];
    const tests = parts.map(([name, pattern]): Test => (state) => {
      const key = interpreter.values.constant(name);
      const site = call.site.beside(object.written?.get(String(name)));
      const needsKey = kind !== 'list' && dependsOnKey(interpreter, state, pattern);
      return andThen(outcomesOf(state, load(interpreter, state, value, key, call)), (field) => {
        const inner = new Matcher(interpreter, { ...call, site }, field, depth + 1);
        return this.#while(true, [
          ...(needsKey ? [inner.#isKeyOf(value, key)] : []),
          inner.#matches(pattern),
        ]);
      });
    });
    const isMissingValue = evaluate(interpreter, call.state, 'missing', [value], call.site);
    return this.#while(true, [this.#holds(negate(interpreter, isMissingValue)), ...tests]);
  }

  #testFor(state: State, pattern: Value): Test | undefined {
    if (pattern.kind === 'constant' || isMissing(pattern)) {
      return this.#compares('===', pattern, this.interpreter.force(state, this.value));
    }
    const wildcard = MEMBER.exec(libraryNameOf(pattern) ?? '')?.[2];
    if (wildcard !== undefined) return this.#wildcard(state, wildcard);
    const object = this.depth < MAX_NESTING ? state.get(pattern) : undefined;
    const operator = constantTextOf(object?.fields.get(OPERATOR));
    return object && (operator === undefined ? this.#structure(object) : this.#made(operator, object));
  }

  #matches(pattern: Value): Test {
    return (state) => {
      if (--this.interpreter.stepsLeft <= 0) return this.#while(false, [])(state);
      return (this.#testFor(state, this.interpreter.force(state, pattern)) ?? this.#undecided(pattern))(
        state,
      );
    };
  }

  any(patterns: readonly Value[]): Test {
    return this.#while(
      false,
      patterns.map((pattern) => this.#matches(pattern)),
    );
  }
}

/** The arguments of a call. One unknown value stands for those of a spread whose length is unknown. */
const argumentsOf = (interpreter: Interpreter, { args, rest }: Invocation): readonly Value[] =>
  rest ? [...args, interpreter.values.term('part', [rest])] : args;

const NATIVES: ReadonlyMap<string, Native> = new Map([
  // Whether the first argument matches any of the others.
  [
    'matchPattern',
    computing((interpreter, call, value) =>
      new Matcher(interpreter, call, value).any(argumentsOf(interpreter, call).slice(1))(call.state),
    ),
  ],
  // Removes and gives the guard of `.with(pattern, guard, handler)`, if there is one.
  [
    'takeGuard',
    computing((interpreter, { state }, patterns) => {
      const list = state.get(patterns);
      const guard =
        list?.items.length === 2 && list.items[1] ? interpreter.force(state, list.items[1]) : undefined;
      if (!list || !isCallable(guard)) return interpreter.values.undefined;
      state.set(patterns, { ...list, items: list.items.slice(0, 1) });
      return guard;
    }),
  ],
  // The first argument of a handler: the value, or an unknown part of it if a pattern has `P.select()`.
  [
    'selectionOf',
    computing((interpreter, { state, args, site }, value) => {
      const parts = [...reachable(interpreter.values, state, args.slice(1), 'data')];
      return parts.some((part) => constantTextOf(state.get(part)?.fields.get(OPERATOR)) === 'select')
        ? interpreter.values.term('holding', [], { site, taint: caughtErrors(state) })
        : value;
    }),
  ],
]);

export function findPatternFunction(key: string): Native | undefined {
  const [, owner, name] = MEMBER.exec(key) ?? [];
  if (name === undefined) return NATIVES.get(key);
  return computing((interpreter, call) => {
    const fields = new Map<string, Value>([[OPERATOR, interpreter.values.constant(name)]]);
    if (owner !== undefined) fields.set(BASE, call.receiver);
    // Through this prototype, a chained method comes back here.
    const prototype = interpreter.values.library('ts-pattern:P.prototype');
    return allocate(
      interpreter,
      call.state,
      call.site,
      heapObject('record', { fields, prototype, items: argumentsOf(interpreter, call) }),
    );
  });
}
