import { onceByKey } from '../support/memoize.ts';
import { isRowId, OPERATIONS, type Operation, type RowId } from '../taxonomy/index.ts';
import { confluent } from './confluent.ts';
import { INFERRED_PROFILES } from './inferred.ts';
import { kafkajs } from './kafkajs.ts';
import { platformatic } from './platformatic.ts';
import type {
  ApiType,
  CallStyle,
  ClientId,
  ClientProfile,
  ErrorLayer,
  ErrorVariant,
  ModuleShape,
  TypeName,
} from './profile.ts';
import { rdkafka } from './rdkafka.ts';

export type * from './profile.ts';

/** Every client, the most used first. */
export const profiles: readonly ClientProfile[] = [kafkajs, confluent, rdkafka, platformatic];

const BY_ID: ReadonlyMap<string, ClientProfile> = new Map(
  [...profiles, ...INFERRED_PROFILES].map((profile) => [profile.id, profile]),
);

/** The profile of a client. */
export function profileOf(id: ClientId): ClientProfile {
  const profile = BY_ID.get(id);
  if (profile === undefined) throw new Error(`No profile ${id}`);
  return profile;
}

/** A module of a client, and what it exports. */
export interface ClientModule {
  readonly client: ClientId;
  readonly shape: ModuleShape;
}

const MODULES: ReadonlyMap<string, ClientModule> = new Map(
  profiles.flatMap(({ id, modules }) =>
    Object.entries(modules).map(([specifier, shape]) => [specifier, { client: id, shape }] as const),
  ),
);

/** What a module specifier stands for; undefined for modules of no client. */
export function moduleShapeOf(specifier: string): ClientModule | undefined {
  return MODULES.get(specifier) ?? MODULES.get(packageOf(specifier));
}

/** The package in a Deno specifier, without its registry and version: `npm:kafkajs@2.2.4`. */
const packageOf = (specifier: string): string =>
  specifier.replace(/^npm:\/?(@[^/]+\/[^@/]+|[^@/]+)(?:@[^/]+)?/, '$1');

const NOTHING_KNOWN: ApiType = { kind: 'other', members: {} };

/**
 * Splits a type name such as `kafkajs:producer` into its client and name. Without a prefix, it is `client`'s.
 */
export function resolveTypeName(client: ClientId, name: TypeName): { client: ClientId; name: TypeName } {
  const colon = name.indexOf(':');
  const owner = colon < 0 ? undefined : BY_ID.get(name.slice(0, colon));
  return owner === undefined ? { client, name } : { client: owner.id, name: name.slice(colon + 1) };
}

/** The type of that name in a client's profile. A type that the profile lacks has no members. */
export function typeOf(client: ClientId, name: TypeName): ApiType {
  const resolved = resolveTypeName(client, name);
  return profileOf(resolved.client).types[resolved.name] ?? NOTHING_KNOWN;
}

/** The members of all of a client's types, each with the kind of its type. */
export const membersOf = onceByKey((client: ClientId) =>
  Object.values(profileOf(client).types).flatMap(({ kind, members }) =>
    Object.entries(members).map(([name, member]) => ({ kind, name, member })),
  ),
);

export const ALL_MEMBERS = profiles.flatMap(({ id }) => membersOf(id));

/** The named constants of a client and their values (`ERR__TIMED_OUT` is -185). */
export const constantsOf = onceByKey((client: ClientId): readonly (readonly [string, string | number])[] =>
  membersOf(client).flatMap(({ member }) => (member.is === 'codes' ? Object.entries(member.values) : [])),
);

const isTransactional = (kind: ApiType['kind']) => kind === 'producer' || kind === 'transaction';

/** Operation names of database libraries (Knex, Sequelize, TypeORM, MongoDB) that no Kafka client uses. */
const OF_DATABASES: ReadonlyMap<string, Operation> = new Map([
  ['startTransaction', 'begin'],
  ['rollback', 'abort'],
  ['rollbackTransaction', 'abort'],
]);

/**
 * The operation intended by a method that this producer or transaction lacks: a method of another client or
 * of a database library, or one of its own with a wrong plural (`abortTransactions`). Undefined for methods
 * that exist and for all other names.
 */
export function foreignOperationOf(client: ClientId, type: TypeName, method: string): Operation | undefined {
  const receiver = typeOf(client, type);
  if (!isTransactional(receiver.kind) || receiver.members[method]?.is === 'method') return undefined;
  for (const { kind, name, member } of ALL_MEMBERS) {
    if (name === method && isTransactional(kind) && member.is === 'method' && member.operation) {
      return member.operation;
    }
  }
  const [, meant] = Object.entries(receiver.members).find(([name]) => slipsOf(name).includes(method)) ?? [];
  return meant?.is === 'method' ? meant.operation : OF_DATABASES.get(method);
}

/**
 * Misspellings of a camel-case name that add or drop a plural: `abortTransactions`,
 * `sendOffsetToTransaction`. The pattern drops the first `s` that ends a word of the name.
 */
export function slipsOf(name: string): readonly string[] {
  if (!/[A-Z]/.test(name)) return [];
  return [name.replace(/s(?=[A-Z]|$)/, ''), `${name}s`].filter(
    (slip) => slip !== name && !slip.endsWith('ss'),
  );
}

/** The methods of a client's producer and of its transactions that do an operation. */
export function methodsOf(
  client: ClientId,
  operation: Operation,
): readonly { readonly on: 'producer' | 'transaction'; readonly name: string }[] {
  return membersOf(client).flatMap(({ kind, name, member }) =>
    isTransactional(kind) && member.is === 'method' && member.operation === operation
      ? { on: kind, name }
      : [],
  );
}

/** How a row shows up in a client's errors, over all operations. */
export interface Spellings {
  /** The nearest classes of the errors and of their causes. */
  readonly classes: readonly string[];
  readonly names: readonly string[];
  /** Values of `.type`: kafkajs and the Confluent KafkaJS API. */
  readonly types: readonly (string | number)[];
  /** Values of `.code`. */
  readonly codes: readonly (string | number)[];
  /** Values of `.apiId`: Platformatic. */
  readonly apiIds: readonly string[];
}

const STYLES: readonly CallStyle[] = ['promise', 'callback', 'sync'];

/** The errors of an operation, in whatever style it is called. */
export const variantsInAnyStyle = (client: ClientId, operation: Operation): readonly ErrorVariant[] =>
  STYLES.flatMap((style) => profileOf(client).variantsOf(operation, style));

const everyVariant = onceByKey((client: ClientId): readonly ErrorVariant[] => [
  ...OPERATIONS.flatMap((operation) => variantsInAnyStyle(client, operation)),
  ...(profileOf(client).consumerVariants ?? []),
]);

const layersOf = ({ layers, inner = [] }: ErrorVariant): readonly ErrorLayer[] => [...layers, ...inner];

const layersByClient = onceByKey((client: ClientId) =>
  onceByKey((row: RowId) =>
    everyVariant(client).flatMap((variant) => (variant.row === row ? layersOf(variant) : [])),
  ),
);

const layersOfRow = (row: RowId, client: ClientId): readonly ErrorLayer[] => layersByClient(client)(row);

/**
 * How a row shows up in a client. Source: the profile's variants, so that a spelling that is not among them
 * never occurs there.
 */
export const spellingsOf = (row: RowId, client: ClientId): Spellings => spellingsByClient(client)(row);

const spellingsByClient = onceByKey((client: ClientId) =>
  onceByKey((row: RowId) => collectSpellings(row, client)),
);

function collectSpellings(row: RowId, client: ClientId): Spellings {
  const layers = layersOfRow(row, client);
  const valuesOf = (field: string) => [
    ...new Set(layers.map(({ fields }) => fields[field]).filter((value) => value !== undefined)),
  ];
  const isText = (value: unknown): value is string => typeof value === 'string';
  const isSpelling = (value: unknown): value is string | number => isText(value) || typeof value === 'number';
  return {
    classes: [...new Set(layers.flatMap(({ classes: [nearest] }) => nearest ?? []))],
    names: valuesOf('name').filter(isText),
    types: valuesOf('type').filter(isSpelling),
    codes: valuesOf('code').filter(isSpelling),
    apiIds: valuesOf('apiId').filter(isText),
  };
}

/** The rows whose error in this client, or one of its causes, has that value in that field. */
export function rowsSpelled(
  client: ClientId,
  field: string,
  value: string | number | boolean,
): readonly RowId[] {
  const rows = [...new Set(everyVariant(client).map(({ row }) => row))].filter(isRowId);
  return rows.filter((row) => layersOfRow(row, client).some(({ fields }) => fields[field] === value));
}

/** Whether no error of the client can have that value in that field. */
export function neverOccurs(client: ClientId, field: string, value: string | number | boolean): boolean {
  return !everyVariant(client).some(
    (variant) =>
      (variant.open?.includes(field) === true && !Object.hasOwn(variant.layers[0].fields, field)) ||
      layersOf(variant).some(({ fields }) => fields[field] === value),
  );
}

/** The boolean fields of a client's errors. */
const flags = onceByKey(
  (client: ClientId): ReadonlySet<string> =>
    new Set([
      ...profileOf(client).behaviour.alwaysFalse,
      ...everyVariant(client).flatMap(({ layers }) =>
        layers.flatMap(({ fields }) =>
          Object.entries(fields).flatMap(([name, value]) => (typeof value === 'boolean' ? [name] : [])),
        ),
      ),
    ]),
);

/** Whether a field is a flag of some client's errors, so that a test of it is meant for a Kafka error. */
export const isFlag = (field: string): boolean => profiles.some(({ id }) => flags(id).has(field));
