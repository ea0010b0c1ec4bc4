/* How a client spells the error of a taxonomy row, for messages that name one. */
import { onceByKey } from '../../support/memoize.ts';
import {
  constantsOf,
  profileOf,
  variantsInAnyStyle,
  type ClientId,
  type ErrorLayer,
  type ErrorVariant,
} from '../../clients/index.ts';
import type { Operation, RowId } from '../../taxonomy/index.ts';

/** An error as the user's code would test for it. */
export interface ErrorSpelling {
  /** The property that identifies it, or `class`. */
  readonly field: 'class' | 'code' | 'type' | 'apiId';
  /** The class name, the name of the constant for `code`, or the property's value. */
  readonly name: string;
  /** Which object has it: the caught error, its `cause`, or one of the errors nested in it. */
  readonly on: 'error' | 'cause' | 'inner';
}

/**
 * librdkafka reports these rows with a code of its own rather than the broker's. Its other local codes stand
 * for many rows.
 */
const LOCAL_CODES: Readonly<Partial<Record<RowId, string>>> = {
  TimeoutException: 'ERR__TIMED_OUT',
  ProducerFencedException: 'ERR__FENCED',
  InvalidProducerEpochException: 'ERR__FENCED',
};

/** The object that has a client's codes, from the package's exports. */
const CODE_TABLES: Readonly<Record<ClientId, string | undefined>> = {
  kafkajs: undefined,
  platformatic: undefined,
  'kafkajs-like': undefined,
  'kip-1050': undefined,
  confluent: 'KafkaJS.ErrorCodes',
  rdkafka: 'CODES.ERRORS',
};

/**
 * The expression for a constant such as `ERR__FENCED`. A code is a number, so the name alone invites a wrong
 * comparison.
 */
export function constantAccess(client: ClientId, name: string): string {
  const table = CODE_TABLES[client];
  return table === undefined ? name : `${table}.${name}`;
}

/**
 * For each client that can repeat a commit or an abort, a test of `error` that is true only where that is
 * allowed. The flags of Confluent's KafkaJS API are always false, and Platformatic nests its errors and gives
 * timeouts the code of network errors.
 */
export const RESUMABLE_TESTS: Readonly<Record<ClientId, string | undefined>> = {
  kafkajs: undefined,
  'kafkajs-like': undefined,
  confluent: `error.code === ${constantAccess('confluent', 'ERR__TIMED_OUT')}`,
  rdkafka: 'error.isRetriable',
  platformatic: "error.findBy?.('code', 'PLT_KFK_NETWORK')",
  'kip-1050': "error.name === 'TimeoutException'",
};

function spellingsOn(
  on: ErrorSpelling['on'],
  { classes, fields }: ErrorLayer,
  row: RowId,
  client: ClientId,
): ErrorSpelling[] {
  if (classes[0] === row) return [{ field: 'class', name: row, on }];
  // A profile without modules stands for several clients, which spell their errors differently.
  if (Object.keys(profileOf(client).modules).length === 0) return [];
  const constant = constantsOf(client).find(([, value]) => value === fields['code'])?.[0];
  if (constant !== undefined) {
    // A broker's code is positive. Most of librdkafka's own codes stand for many rows.
    const namesRow =
      constant === LOCAL_CODES[row] || constant === 'ERR__MSG_TIMED_OUT' || Number(fields['code']) > 0;
    return namesRow ? [{ field: 'code', name: constant, on }] : [];
  }
  return (['type', 'apiId'] as const).flatMap((field) => {
    const name = fields[field];
    return typeof name === 'string' ? [{ field, name, on }] : [];
  });
}

const cache = onceByKey((client: ClientId) =>
  onceByKey((operation: Operation) => onceByKey((row: RowId) => findSpelling(row, client, operation))),
);

/** How a row's error from an operation is spelled. Undefined if the client has no name for it. */
export const errorSpellingOf = (
  row: RowId,
  client: ClientId,
  operation: Operation,
): ErrorSpelling | undefined => cache(client)(operation)(row);

function spellingsOf(variants: Iterable<ErrorVariant>, row: RowId, client: ClientId): ErrorSpelling[] {
  const forms = [...variants].filter((variant) => variant.row === row);
  const collect = (on: ErrorSpelling['on'], layersOf: (form: ErrorVariant) => readonly ErrorLayer[]) =>
    forms.flatMap(layersOf).flatMap((layer) => spellingsOn(on, layer, row, client));
  return [
    ...collect('error', ({ layers }) => layers.slice(0, 1)),
    ...collect('cause', ({ layers }) => layers.slice(1, 2)),
    ...collect('inner', ({ inner = [] }) => inner),
  ];
}

function findSpelling(row: RowId, client: ClientId, operation: Operation): ErrorSpelling | undefined {
  const spellings = spellingsOf(variantsInAnyStyle(client, operation), row, client);
  return spellings.find(({ name }) => name === LOCAL_CODES[row]) ?? spellings[0];
}

/** The name of a row's error, if the form that a handler would test for is among the variants. */
export function errorNameAmong(
  variants: Iterable<ErrorVariant>,
  row: RowId,
  client: ClientId,
  operation: Operation,
): string | undefined {
  const usual = errorSpellingOf(row, client, operation);
  const names = spellingsOf(variants, row, client).flatMap(({ name, on }) => (on === usual?.on ? name : []));
  // If the usual name is not among them, any timeout will do, since each kind is an error of its own. Not so
  // for fencing: a second code for it would look like the one that the handler already tests for.
  return names.find((name) => name === usual?.name) ?? (row === 'TimeoutException' ? names[0] : undefined);
}
