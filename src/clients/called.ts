import { isRowId, rows, supersOf, type RowId } from '../taxonomy/index.ts';
import type { Row } from '../taxonomy/rows.ts';
import { constantsOf, profiles, spellingsOf, type Spellings } from './index.ts';
import type { ClientId } from './profile.ts';

/** A row of the taxonomy that an error name or code refers to. */
export interface Called {
  readonly row: RowId;
  /** Where the name is used: in Java, in Kafka's protocol, or in a field of a client's errors. */
  readonly as: 'class' | 'base class' | 'protocol name' | 'protocol code' | ClientId;
  readonly field: string | undefined;
}

/** The field of an error that each list of spellings describes. */
const FIELDS = { classes: 'class', names: 'name', types: 'type', codes: 'code', apiIds: 'apiId' } as const;

/** Every name and code of a row, each with where it is used. */
function namesOf({
  id: row,
  protocolName,
  protocolCode,
}: Row): (readonly [string | number | null, Called])[] {
  const called = (as: Called['as'], field?: string): Called => ({ row, as, field });
  const bases = supersOf(row).filter((name) => !isRowId(name));
  const inClients = profiles.flatMap(({ id: client }) =>
    Object.entries(FIELDS).flatMap(([key, field]) => {
      const values: readonly (string | number)[] = spellingsOf(row, client)[key as keyof Spellings];
      const constants = constantsOf(client).flatMap(([name, value]) => (values.includes(value) ? name : []));
      const where = called(client, field);
      return [...values, ...constants].map((name) => [name, where] as const);
    }),
  );
  return [
    [row, called('class')],
    ...bases.map((name) => [name, called('base class')] as const),
    [protocolName, called('protocol name')],
    [protocolCode, called('protocol code')],
    ...inClients,
  ];
}

let table: ReturnType<typeof namesOf> | undefined;
const allNames = (): NonNullable<typeof table> => (table ??= rows.flatMap(namesOf));

/**
 * The rows that a text refers to: the name of a Java exception, a name or code of Kafka's protocol, or a
 * client's own spelling (a class, a type, a code or its constant's name). Case does not matter.
 *
 * @param text - The text; surrounding white space does not matter.
 * @returns The rows, in the table's order, each with where it is called so; nothing where no one calls an
 *   error that.
 */
export function rowsCalled(text: string): readonly Called[] {
  const asked = text.trim().toLowerCase();
  const isAsked = (name: string | number | null): boolean =>
    typeof name === 'number'
      ? /^-?\d+$/.test(asked) && name === Number(asked)
      : name?.toLowerCase() === asked;
  const matches = allNames().filter(([name]) => isAsked(name));
  return [...new Set(matches.map(([, called]) => called))];
}

/** Every name that {@link rowsCalled} knows, without the numeric codes. */
export const knownNames = (): readonly string[] => [
  ...new Set(allNames().flatMap(([name]) => (typeof name === 'string' && !/^-?\d+$/.test(name) ? name : []))),
];
