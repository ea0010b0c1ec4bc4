import { loadClients } from '#load-clients';
import type { ClientId, ClientModule, ModuleShape } from './clients/index.ts';
import { ConfigurationError } from './configuration-error.ts';
import { CATEGORIES, type Category } from './taxonomy/categories.ts';

/** This plugin's key in a configuration's `settings`. */
export const SETTINGS_KEY = 'kafka-transactions';

/** The modules of clients that a setting can name. */
export const CLIENT_MODULES = [
  'kafkajs',
  '@nestjs/microservices',
  '@confluentinc/kafka-javascript',
  '@confluentinc/kafka-javascript/lib/kafkajs',
  'node-rdkafka',
  '@platformatic/rdkafka',
  '@platformatic/kafka',
] as const;

export type ClientModuleName = (typeof CLIENT_MODULES)[number];

/** The kinds of values that the setting `modules` can declare for a wrapper of any client. */
export const VALUE_KINDS = ['producer', 'transaction', 'kafka', 'consumer'] as const;

/**
 * One of {@link VALUE_KINDS}, or a type by the name under which the client's module exports it
 * (`ClientKafka`).
 */
export type ValueKind = (typeof VALUE_KINDS)[number] | (string & Record<never, never>);

/** What an export of a wrapper, or a member of its class, is. */
export type MemberSetting =
  | { /** The export is such a value. */ readonly is: ValueKind }
  | {
      /** A call of it returns such a value; a call that gives a transaction begins it. */
      readonly returns: ValueKind;
    }
  | {
      /** A call of it returns a promise of such a value. */
      readonly resolves: ValueKind;
    }
  | {
      /** It calls the function it is given with such a value, and ends what it has begun. */
      readonly passes: ValueKind;
    };

export type ExportSetting =
  | MemberSetting
  | { /** A type of that name is the type of such a value. */ readonly type: ValueKind }
  | {
      /** A class whose instances have these members. */
      readonly class: { readonly members: Readonly<Record<string, MemberSetting>> };
    };

export interface WrapperSetting {
  readonly client: ClientModuleName;
  /** What the module exports of its own; every other name is looked up in the client's module. */
  readonly exports?: Readonly<Record<string, ExportSetting>>;
}

/** What a configuration may say below `settings['kafka-transactions']`. */
export interface KafkaTransactionsSettings {
  /**
   * Modules that stand for a client's module: by the specifier in an import, a file's path, or a pattern with
   * `*`.
   */
  readonly modules?: Readonly<Record<string, ClientModuleName | WrapperSetting>>;
  /** The application's own errors, and the category of what they stand for. */
  readonly errors?: {
    /** By the name of a class. */
    readonly classes?: Readonly<Record<string, Category>>;
    /** By the value of a code. */
    readonly codes?: Readonly<Record<string, Category>>;
  };
  /** Functions whose call surfaces an error (`failJob`, `Sentry.close`). */
  readonly surface?: readonly string[];
  /** Functions that only write an error down (`audit.note`). */
  readonly log?: readonly string[];
  /** Whether to use type information for values whose origin the source does not show. */
  readonly types?: boolean;
  /** Whether to follow imports into the project's other files. The default is true. */
  readonly crossFile?: boolean;
  /** Whether to analyse test files. The default is false. */
  readonly testFiles?: boolean;
  /** Whether `--fix` also applies the unsafe fixes. The default is false. */
  readonly unsafeFixes?: boolean;
  /** The result of `fingerprint()`. It is not read: it makes ESLint's cache depend on the imported files. */
  readonly fingerprint?: string;
}

/** A module of the settings, checked. */
export interface WrapperModule extends ClientModule {
  /** The key in the settings. */
  readonly key: string;
  readonly exports: ReadonlyMap<string, ExportSetting>;
}

/** Settings that have been checked. */
export interface Settings {
  readonly modules: readonly WrapperModule[];
  readonly errorClasses: ReadonlyMap<string, Category>;
  readonly errorCodes: ReadonlyMap<string, Category>;
  readonly surface: readonly (readonly string[])[];
  readonly log: readonly (readonly string[])[];
  readonly types: boolean;
  readonly crossFile: boolean;
  readonly testFiles: boolean;
  readonly unsafeFixes: boolean;
}

const checked = new WeakMap<object, Settings>();

/**
 * Validates the value of `settings['kafka-transactions']`.
 *
 * @param given - The value as the configuration has it. Undefined gives the defaults.
 * @returns The settings in the form that the analysis reads.
 * @throws Error when the value is not one of {@link KafkaTransactionsSettings}: the message names the key and
 *   what is allowed.
 */
export function settingsOf(given: unknown): Settings {
  if (given === undefined) return NO_SETTINGS;
  const root = `settings['${SETTINGS_KEY}']`;
  const known = checked.get(given as object);
  if (known) return known;
  const fields = objectAt(root, given, [
    'modules',
    'errors',
    'surface',
    'log',
    'types',
    'crossFile',
    'testFiles',
    'unsafeFixes',
    'fingerprint',
  ]);
  if (fields['fingerprint'] !== undefined && typeof fields['fingerprint'] !== 'string') {
    throwInvalid(`${root}.fingerprint`, fields['fingerprint'], 'the string that fingerprint() returns');
  }
  const errors =
    fields['errors'] === undefined ? {} : objectAt(`${root}.errors`, fields['errors'], ['classes', 'codes']);
  const settings: Settings = {
    modules: Object.entries(
      fields['modules'] === undefined ? {} : objectAt(`${root}.modules`, fields['modules']),
    ).map(([key, value]) => moduleAt(`${root}.modules['${key}']`, key, value)),
    errorClasses: categoriesAt(`${root}.errors.classes`, errors['classes']),
    errorCodes: categoriesAt(`${root}.errors.codes`, errors['codes']),
    surface: pathsAt(`${root}.surface`, fields['surface']),
    log: pathsAt(`${root}.log`, fields['log']),
    types: booleanAt(`${root}.types`, fields['types']) ?? false,
    crossFile: booleanAt(`${root}.crossFile`, fields['crossFile']) ?? true,
    testFiles: booleanAt(`${root}.testFiles`, fields['testFiles']) ?? false,
    unsafeFixes: booleanAt(`${root}.unsafeFixes`, fields['unsafeFixes']) ?? false,
  };
  checked.set(given as object, settings);
  return settings;
}

/**
 * Whether the path of a callee ends with one of `names`. The setting `failJob` matches `this.jobs.failJob()`
 * and `this.#failJob()` too.
 */
export function isNamed(path: readonly string[], names: readonly (readonly string[])[]): boolean {
  return names.some(
    (name) =>
      name.length <= path.length &&
      name.every((part, index) => part === path[path.length - name.length + index]?.replace(/^#/, '')),
  );
}

/** The category of an error code of the settings. */
export const categoryOfCode = (settings: Settings, value: unknown): Category | undefined =>
  typeof value === 'string' || typeof value === 'number' ? settings.errorCodes.get(String(value)) : undefined;

/** The name in a profile of the type that a kind of value has, or undefined when the client has none. */
export function typeOfKind(client: ClientId, shape: ModuleShape, kind: ValueKind): string | undefined {
  const profile = loadClients().profileOf(client);
  // Where the operations sit on the producer, a transaction is its producer.
  const name = kind === 'transaction' && profile.behaviour.operationsOn === 'producer' ? 'producer' : kind;
  if ((VALUE_KINDS as readonly string[]).includes(name)) return name in profile.types ? name : undefined;
  return Object.hasOwn(shape.types, name) ? shape.types[name] : undefined;
}

// In the functions below, `at` is the value's path in the settings, for the message of an error.

function throwInvalid(at: string, value: unknown, expected: string): never {
  throw new ConfigurationError(`${at} is ${spelled(value)}, but must be ${expected}.`);
}

function spelled(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  return value === undefined ? 'undefined' : JSON.stringify(value);
}

const oneOf = (names: readonly string[]): string => `one of ${names.join(', ')}`;

function objectAt(at: string, value: unknown, keys?: readonly string[]): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throwInvalid(at, value, keys ? `an object with the keys ${keys.join(', ')}` : 'an object');
  }
  const fields = value as Record<string, unknown>;
  const unknownKey = keys && Object.keys(fields).find((key) => !keys.includes(key));
  if (keys && unknownKey !== undefined) {
    throw new ConfigurationError(`${at} has the key ${unknownKey}, which is not ${oneOf(keys)}.`);
  }
  return fields;
}

function moduleAt(at: string, key: string, value: unknown): WrapperModule {
  if (typeof value === 'string') {
    if (!isClientModule(value)) throwInvalid(at, value, oneOf(CLIENT_MODULES));
    return { key, ...clientModule(value), exports: new Map() };
  }
  const fields = objectAt(at, value, ['client', 'exports']);
  const { client, exports } = fields;
  if (!isClientModule(client)) throwInvalid(`${at}.client`, client, oneOf(CLIENT_MODULES));
  const found = clientModule(client);
  const entries = exports === undefined ? [] : Object.entries(objectAt(`${at}.exports`, exports));
  return {
    key,
    ...found,
    exports: new Map(
      entries.map(([name, setting]) => [name, exportAt(`${at}.exports['${name}']`, setting, found)]),
    ),
  };
}

const isClientModule = (value: unknown): value is ClientModuleName =>
  (CLIENT_MODULES as readonly unknown[]).includes(value);

function clientModule(name: ClientModuleName): ClientModule {
  const found = loadClients().moduleShapeOf(name);
  if (!found) throw new Error(`No client has the module ${name}.`);
  return found;
}

const MEMBER_KEYS = ['is', 'returns', 'resolves', 'passes'] as const;

function exportAt(at: string, value: unknown, client: ClientModule): ExportSetting {
  const key = onlyKeyAt(at, value, [...MEMBER_KEYS, 'type', 'class']);
  if (key !== 'class') return kindAt(at, key, value, client) as ExportSetting;
  const { members } = objectAt(`${at}.class`, (value as Record<string, unknown>)['class'], ['members']);
  const fields = objectAt(`${at}.class.members`, members);
  for (const [name, member] of Object.entries(fields)) {
    const place = `${at}.class.members['${name}']`;
    kindAt(place, onlyKeyAt(place, member, MEMBER_KEYS), member, client);
  }
  return value as ExportSetting;
}

/** The one key of an object that may have one of several. */
function onlyKeyAt(at: string, value: unknown, keys: readonly string[]): string {
  const fields = objectAt(at, value, keys);
  const [key, ...more] = Object.keys(fields);
  if (key === undefined || more.length > 0) throwInvalid(at, value, `an object with ${oneOf(keys)}`);
  return key;
}

function kindAt(at: string, key: string, value: unknown, { client, shape }: ClientModule): unknown {
  const kind = (value as Record<string, unknown>)[key];
  const kinds = VALUE_KINDS.filter((name) => typeOfKind(client, shape, name) !== undefined);
  if (typeof kind !== 'string' || typeOfKind(client, shape, kind) === undefined) {
    const exported = Object.entries(shape.types).flatMap(([name, type]) => (type === 'other' ? [] : [name]));
    throwInvalid(`${at}.${key}`, kind, oneOf([...kinds, ...exported]));
  }
  return value;
}

function categoriesAt(at: string, value: unknown): ReadonlyMap<string, Category> {
  if (value === undefined) return new Map();
  return new Map(
    Object.entries(objectAt(at, value)).map(([name, category]) => {
      if (!(CATEGORIES as readonly unknown[]).includes(category)) {
        throwInvalid(`${at}['${name}']`, category, oneOf(CATEGORIES));
      }
      return [name, category as Category];
    }),
  );
}

const FUNCTION_NAME = /^[\p{L}_$][\p{L}\p{N}_$]*(\.[\p{L}_$][\p{L}\p{N}_$]*)*$/u;

function pathsAt(at: string, value: unknown): readonly (readonly string[])[] {
  if (value === undefined) return [];
  const expected = "the name of a function, such as 'failJob' or 'audit.note'";
  if (!Array.isArray(value)) throwInvalid(at, value, `an array; each item is ${expected}`);
  return value.map((name: unknown, index) => {
    if (typeof name !== 'string' || !FUNCTION_NAME.test(name)) {
      throwInvalid(`${at}[${index}]`, name, expected);
    }
    return name.split('.');
  });
}

function booleanAt(at: string, value: unknown): boolean | undefined {
  if (value !== undefined && typeof value !== 'boolean') throwInvalid(at, value, 'true or false');
  return value;
}

export const NO_SETTINGS = settingsOf({});
