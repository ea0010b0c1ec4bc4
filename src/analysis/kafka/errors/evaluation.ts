/* Evaluates a condition on an error for one variant of that error. */
import { isShapeless } from '../../../clients/error-shapes.ts';
import { profileOf, type ErrorLayer, type ErrorVariant } from '../../../clients/index.ts';
import { categoryOfError } from '../../../clients/overrides.ts';
import { CONVERSIONS } from '../../domain/conversions.ts';
import { errorNamedIn, type TestedError } from '../../domain/named-tests.ts';
import {
  fieldNameOf,
  isErrorPath,
  libraryNameOf,
  nameIn,
  shapeOf,
  untyped,
  type Term,
  type Value,
} from '../../domain/values.ts';
import { type VariantTable } from '../../domain/variants.ts';
import type { Primitive } from '../../ir/instructions.ts';
import { categoryOfCode, type Settings } from '../../../settings.ts';
import { isCanonicalName, isRowId, supersOf } from '../../../taxonomy/index.ts';
import { memberOf } from '../api.ts';
import { respellingIn, type Respelling } from './own-error-names.ts';
import { searchFor } from './regular-expressions.ts';
import { isRunnerErrorClass, runnerErrorOf } from './runner-error.ts';

/** The message of an error, or a text that is made from it. Its words are not known. */
const TEXT = { isText: true } as const;

/** The message of librdkafka's back-pressure: librdkafka/src/rdkafka.c, rd_kafka_err_descs. */
const QUEUE_FULL = 'Local: Queue full';

/**
 * The value of a term for one variant: a primitive, an error of the `cause` chain, a text that describes it,
 * or undecided.
 */
type Concrete =
  | { readonly value: Primitive }
  | { readonly layer: ErrorLayer; readonly depth: number }
  | { readonly constructorOf: ErrorLayer }
  | typeof TEXT
  | undefined;

const known = (value: Primitive): Concrete => ({ value });
const isTruthy = (value: Concrete): boolean | undefined =>
  value && ('value' in value ? Boolean(value.value) : true);
const primitiveOf = (value: Concrete): Primitive => (value && 'value' in value ? value.value : undefined);

function typeNameOf(value: NonNullable<Concrete>): string {
  if ('value' in value) return typeof value.value;
  return value === TEXT ? 'string' : 'object';
}

/** Whether a value is an error or its message, so that a text made from it has unknown words. */
const isDescription = (value: Concrete): boolean =>
  value !== undefined && ('isText' in value || 'layer' in value);

/** The `depth` of the runner's `TransactionError`, whose cause is the first layer of the client's error. */
const RUNNER_DEPTH = -1;

/** The fields that name an error. KIP-1050's Java names are understood in them with every client. */
const NAMING_FIELDS: ReadonlySet<string | undefined> = new Set(['name', 'type', 'code', 'errno']);

const javaNamesOf = ({ row }: ErrorVariant): readonly string[] =>
  row === 'unknown' || row === 'local' ? [] : [row, ...supersOf(row)];

/** The name of a class: a client's, a built-in, or one that the project declares or imports. */
export function classNameOf(value: Value | undefined): string | undefined {
  if (value?.kind === 'closure') return value.fn.name;
  if (value?.kind !== 'term') return undefined;
  const member = memberOf(value.shape);
  if (member?.is === 'error-class') return member.name;
  if (value.op === 'typed') return classNameOf(value.args[0]); // a parameter with a declared type
  return fieldNameOf(value) ?? libraryNameOf(value) ?? nameIn(value, 'global') ?? nameIn(value, 'import');
}

/** Whether a test asks for a class that is not Kafka's. An error of unknown code may or may not pass it. */
export const isOwnClassTest = ({ op, args: [, constructor] }: Term): boolean =>
  op === 'instanceof' &&
  shapeOf(constructor)?.is !== 'member' &&
  !isCanonicalName(classNameOf(constructor) ?? '') &&
  !isRunnerErrorClass(constructor) &&
  classNameOf(constructor) !== 'Error';

/**
 * Stands for an error that the application has thrown. It has no class or field of a client's errors, so it
 * fails a test such as `error instanceof KafkaJSError`.
 */
export const OWN_VARIANT: ErrorVariant = { row: 'unknown', layers: [{ classes: ['Error'], fields: {} }] };

/** What each search gives for a text that does not have the part. */
const NOT_FOUND: Readonly<Record<string, Primitive>> = {
  includes: false,
  startsWith: false,
  endsWith: false,
  indexOf: -1,
  search: -1,
  match: null,
  test: false,
  exec: null,
};

/** Broad classes. A predicate of unknown code that is named after one may accept any error. */
const CATCH_ALL = /^(?:Runtime|Kafka|Api|UnknownServer|Retriable|ApplicationRecoverable)Exception$/;

export class Evaluation {
  /** Whether an answer rests on a guess from the names in a test. */
  hasGuessed = false;

  private readonly variant: ErrorVariant;
  private readonly table: VariantTable;
  private readonly bit: number;
  private readonly settings: Settings;

  constructor(variant: ErrorVariant, table: VariantTable, bit: number, settings: Settings) {
    this.variant = variant;
    this.table = table;
    this.bit = bit;
    this.settings = settings;
  }

  /**
   * The answer to a test for a specific text, name or code, if the tested value is not known. The client's
   * unknown error fails it, with the result `failure`. For any other variant it is undecided.
   */
  #failsIfUnknownError(failure: Primitive = false): Concrete {
    return this.variant.row === 'unknown' && this.variant !== OWN_VARIANT ? known(failure) : undefined;
  }

  /** Whether the variant is in the category that the settings give to a class or a code. */
  #isDeclaredAs(category: string | undefined): boolean {
    const { variant, table } = this;
    if (category === undefined || javaNamesOf(variant).length === 0 || variant.beforeSend) return false;
    return category === categoryOfError(table.client, variant, table.operation);
  }

  #field(object: Concrete, name: string): Concrete {
    if (!object || 'value' in object || 'isText' in object) return undefined;
    if ('constructorOf' in object) {
      return name === 'name' ? known(object.constructorOf.classes[0]) : undefined;
    }
    return this.#fieldOfError(object.layer, object.depth, name);
  }

  #fieldOfError(layer: ErrorLayer, depth: number, name: string): Concrete {
    if (name === 'constructor') return { constructorOf: layer };
    if (name === 'cause') {
      const cause = this.variant.layers[depth + 1];
      return cause ? { layer: cause, depth: depth + 1 } : known(undefined);
    }
    if (Object.hasOwn(layer.fields, name)) return known(layer.fields[name]);
    if (depth === RUNNER_DEPTH && name === 'abortError') return undefined; // set only if the abort has failed
    if (name === 'message' && this.variant.beforeSend) return known(QUEUE_FULL);
    if (name === 'message' || name === 'stack') return TEXT;
    const mayExist =
      profileOf(this.table.client).hasAssumedErrors === true || this.variant.open?.includes(name);
    return mayExist ? undefined : known(undefined);
  }

  #equals(subject: Value | undefined, other: Value | undefined): Concrete {
    const [left, right] = [this.of(subject), this.of(other)];
    if (!left || !right || left === TEXT) return this.#equalsUnknown(subject, left, primitiveOf(right));

    // `error.constructor === KafkaJSError`
    if ('constructorOf' in left) return known(left.constructorOf.classes[0] === classNameOf(other));
    if ('value' in left && 'value' in right) {
      const field = subject && fieldNameOf(subject);
      return known(left.value === right.value || this.#isAlsoNamed(field, right.value));
    }
    return 'value' in left || 'value' in right ? known(false) : undefined;
  }

  /** A comparison in which the value of one side is not known. `left` is that of `subject`. */
  #equalsUnknown(subject: Value | undefined, left: Concrete, expected: Primitive): Concrete {
    const field = subject && fieldNameOf(subject);
    // `error.name === 'TimeoutException'` can be decided even if the client's own `name` is not known.
    if (!left && NAMING_FIELDS.has(field) && isRowId(String(expected)) && isErrorPath(subject)) {
      return known(javaNamesOf(this.variant)[0] === expected);
    }
    const isAboutError = isErrorPath(subject) || left === TEXT;
    const isSpecific = typeof expected === 'string' || typeof expected === 'number';
    return isAboutError && isSpecific ? this.#failsIfUnknownError() : undefined;
  }

  /** Whether a name or code is the variant's Java name, or one that the settings put in its category. */
  #isAlsoNamed(field: string | undefined, value: Primitive): boolean {
    if (!NAMING_FIELDS.has(field)) return false;
    const declared =
      categoryOfCode(this.settings, value) ??
      (field === 'name' ? this.settings.errorClasses.get(String(value)) : undefined);
    return javaNamesOf(this.variant)[0] === value || this.#isDeclaredAs(declared);
  }

  #isInstance(subject: Concrete, constructor: Value | undefined): Concrete {
    const name = classNameOf(constructor);
    if (!subject || name === undefined) return undefined;
    if (!('layer' in subject)) return known(false);
    if (isRunnerErrorClass(constructor)) return known(subject.depth === RUNNER_DEPTH);
    const declared = this.settings.errorClasses.get(name);
    if (declared) return known(this.#isDeclaredAs(declared));
    if (isCanonicalName(name)) {
      // A cause may have another class than its error's row: `error.cause instanceof TimeoutException`.
      return known(javaNamesOf(this.variant).includes(name) || subject.layer.classes.includes(name));
    }
    // A class of the project, or an export such as `pkg:Name` of another package, is not the client's class.
    const isOfPackage = libraryNameOf(constructor && untyped(constructor))?.includes(':') === true;
    const isForeign =
      constructor?.kind === 'closure' || (isOfPackage && shapeOf(constructor)?.is !== 'member');
    return known(!isForeign && (name === 'Object' || subject.layer.classes.includes(name)));
  }

  /** `error.findBy(name, value)` of Platformatic searches the error and those inside of it. */
  #findBy([subject, name, value]: readonly Concrete[]): Concrete {
    if (!subject || !('layer' in subject) || !name || !value) return undefined;
    const { layers, inner = [] } = this.variant;
    const layer = [...layers.slice(subject.depth), ...inner].find(
      ({ fields }) => fields[String(primitiveOf(name))] === primitiveOf(value),
    );
    return layer ? { layer, depth: layers.length } : known(null);
  }

  /** The position of a regular expression's first match in a text, or -1. */
  #search(regExp: Value | undefined, text: string): number | undefined {
    if (regExp?.kind !== 'term' || nameIn(regExp, 'operator') !== 'regexp' || regExp.taint !== 0) {
      return undefined;
    }
    const parts = regExp.args.map((arg) => primitiveOf(this.of(arg)));
    if (!parts.every((part) => typeof part === 'string') || text.includes('\n')) return undefined;
    const [source = '', flags = ''] = parts;
    return searchFor(regExp, source, flags).search?.(text);
  }

  /** A search in a text, such as `text.includes(part)` or `pattern.test(text)`. */
  #textTest(name: string, [subject, argument, startIndex]: readonly Value[]): Concrete {
    const isOfPattern = name === 'test' || name === 'exec';
    const [searched, pattern] = isOfPattern ? [argument, subject] : [subject, argument];
    const input = this.of(searched);
    if (input === TEXT && pattern?.taint === 0) return this.#failsIfUnknownError(NOT_FOUND[name]);
    if (!input || !('value' in input) || startIndex) return undefined;
    const text = isOfPattern ? String(input.value) : input.value;
    if (typeof text !== 'string') return undefined;
    if (name === 'includes' || name === 'startsWith' || name === 'endsWith' || name === 'indexOf') {
      const part = primitiveOf(this.of(pattern));
      return typeof part === 'string' ? known(text[name](part)) : undefined;
    }
    return this.#patternTest(name, pattern, text);
  }

  #patternTest(name: string, pattern: Value | undefined, text: string): Concrete {
    const index = this.#search(pattern, text);
    if (index === undefined) return undefined;
    if (index < 0) return known(NOT_FOUND[name]);
    // `true` stands for the array of a match, whose elements stay undecided.
    return known(name === 'search' ? index : true);
  }

  /** A template or a sum. If it contains the error itself or its message, its words are not known. */
  #concatenated({ op, args }: Term): Concrete {
    const parts = args.map((arg) => this.of(arg));
    if (parts.some(isDescription)) return TEXT;
    const values = parts.flatMap((part) => (part && 'value' in part ? [part.value] : []));
    const isText = op === 'template' || values.some((value) => typeof value === 'string');
    return isText && values.length === args.length ? known(values.map(String).join('')) : undefined;
  }

  /** A conversion such as `String(error.code)` or `error.name.toLowerCase()`. */
  #converted({ op, name, args }: Term): Concrete {
    const [subject, other] = op === 'built-in' ? args.slice(1) : args;
    const operand = this.of(subject);
    if (isDescription(operand)) return name === 'Number' ? undefined : TEXT;
    const result =
      operand && 'value' in operand && !other ? CONVERSIONS.get(name)?.(operand.value) : undefined;
    return result === undefined ? undefined : known(result);
  }

  /** A built-in method, function or operator. */
  #computed(term: Term): Concrete {
    const { name, args } = term;
    const [first, second] = args;
    if (Object.hasOwn(NOT_FOUND, name)) return this.#textTest(name, args);
    if (CONVERSIONS.has(name)) return this.#converted(term);
    if (name === 'findBy') return this.#findBy(args.map((arg) => this.of(arg)));
    if (name !== 'in' || !second?.taint) return undefined;

    // `'code' in error`
    const key = primitiveOf(this.of(first));
    if (typeof key !== 'string' || this.#mayHave(key)) return undefined;
    const field = this.#field(this.of(second), key);
    return known(!field || !('value' in field) || field.value !== undefined);
  }

  /**
   * Whether an error of no known shape may have a field. It may have `code`, and any field but `name` that
   * all of the client's errors have. So it is undecided whether it passes a guard such as `'code' in error`.
   */
  #mayHave(field: string | undefined): boolean {
    const [layer] = this.variant.layers;
    if (field === undefined || !isShapeless(layer)) return false;
    const isCommon = ({ row, layers: [other] }: ErrorVariant): boolean =>
      row === 'local' || isShapeless(other) || Object.hasOwn(other.fields, field);
    return field === 'code' || (field !== 'name' && this.table.variants.every(isCommon));
  }

  #unary({ op, args: [first, second] }: Term): Concrete {
    const operand = this.of(first);
    if (!operand) return undefined;
    if (op === '!') return known(!isTruthy(operand));
    if (op === 'nullish') return known('value' in operand && (operand.value ?? null) === null);
    if (op === 'typeof') {
      return this.#mayHave(nameIn(first, 'field')) ? undefined : known(typeNameOf(operand));
    }

    // A predicate of the client, such as `isKafkaJSError(error)`.
    const member = memberOf(shapeOf(second));
    if (member?.is !== 'error-predicate') return undefined;
    return known('layer' in operand && member.classes.some((name) => operand.layer.classes.includes(name)));
  }

  #isLess([left, right]: readonly Value[]): Concrete {
    const difference = Number(primitiveOf(this.of(left))) - Number(primitiveOf(this.of(right)));
    // With a missing field, `<` and `>=` are both false. `a >= b` becomes `!(a < b)`, so neither is decided.
    return Number.isNaN(difference) ? undefined : known(difference < 0);
  }

  #isAny(tests: readonly Value[]): Concrete {
    const answers = tests.map((test) => isTruthy(this.of(test)));
    if (answers.includes(true)) return known(true);
    return answers.includes(undefined) ? undefined : known(false);
  }

  /** Undefined if it cannot be decided. */
  holds(condition: Term): boolean | undefined {
    return isTruthy(this.of(condition));
  }

  /** Evaluates a term exactly, and then lets the names in a test refine the answer. */
  of(term: Value | undefined): Concrete {
    if (term?.kind !== 'term') return term?.kind === 'constant' ? known(term.value) : undefined;
    const exact = this.#exactly(term);
    const named = term.taint === this.bit && term.op !== 'method' ? errorNamedIn(term) : undefined;
    const answer = named ? this.#byName(named, exact) : exact;
    const respelling = profileOf(this.table.client).hasAssumedErrors ? respellingIn(term) : undefined;
    // A `verdict` term is the result of an unknown predicate, such as `isFatal(error)`.
    this.hasGuessed ||= answer !== exact || term.op === 'verdict' || respelling !== undefined;
    if (!respelling || !this.#isUnmatchedComparison(term, exact)) return answer;

    // An undecided test that is named after a broad class, such as `RetriableException`, stays undecided.
    const isCatchAll = !exact && CATCH_ALL.test(named?.exception ?? '');
    return isCatchAll ? answer : this.#byRespelling(respelling, answer);
  }

  /** Whether a term compares this error with a name or a class, and is not true by the Java names. */
  #isUnmatchedComparison({ op, taint }: Term, exact: Concrete): boolean {
    const isComparison = op === 'method' ? exact !== undefined : op === '===' || op === 'instanceof';
    return isComparison && taint === this.bit && !isTruthy(exact);
  }

  /**
   * Refines an undecided test that names an error, such as `isTimeout(error)` of unknown code. The name never
   * makes the test true. It makes it false for the unknown error and for a full queue.
   */
  #byName({ exception }: TestedError, exact: Concrete): Concrete {
    if (exact || CATCH_ALL.test(exception)) return exact;
    return this.variant.beforeSend ? known(false) : this.#failsIfUnknownError();
  }

  /**
   * Refines a test for a name such as `KafkaTimeoutError`, which an unidentified client may use. The test is
   * undecided for the variants that the name may mean, and false for the others.
   */
  #byRespelling({ spelling, exceptions }: Respelling, answer: Concrete): Concrete {
    const isDeclared =
      this.settings.errorClasses.has(spelling) || categoryOfCode(this.settings, spelling) !== undefined;
    if (!exceptions || isDeclared || this.variant === OWN_VARIANT) return answer;
    const mayPass = javaNamesOf(this.variant).some(
      (name) => exceptions === 'any' || exceptions.includes(name),
    );
    return mayPass ? undefined : (answer ?? known(false));
  }

  #exactly(term: Term): Concrete {
    const { op, args } = term;
    switch (op) {
      case 'error':
        return term.taint === this.bit ? { layer: this.variant.layers[0], depth: 0 } : undefined;
      case 'wrapped':
        return this.of(args[0]) && { layer: runnerErrorOf(this.variant, this.table), depth: RUNNER_DEPTH };
      case 'field':
        return this.#field(this.of(args[0]), term.name);
      case 'missing':
      case 'throws':
        // The client lacks this constant. The operator's name serves as a value that no error has.
        return known(op);
      case '+':
      case 'template':
        return this.#concatenated(term);
      case 'verbatim':
        return this.of(args[0]);
      case 'method':
      case 'built-in':
      case 'operator':
        return this.#computed(term);
      case '!':
      case 'nullish':
      case 'typeof':
      case 'predicate':
        return this.#unary(term);
      case '===':
        return this.#equals(args[0], args[1]);
      case '<':
        return this.#isLess(args);
      case 'instanceof':
        return this.#isInstance(this.of(args[0]), args[1]);
      case 'any':
        return this.#isAny(args);
      default:
        return undefined;
    }
  }
}
