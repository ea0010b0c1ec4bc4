/*
 * Decides how far through the import graph a name counts as leading to a transaction. Suppose that both
 * methods of this service run one:
 *
 *   // invoices.js
 *   export class Invoices { publishInvoice() { … } update() { … } }
 *   // services.js
 *   export const services = { invoices: new Invoices() };
 *
 * `publishInvoice` is distinctive, so a call of it counts in every direct or indirect importer of
 * invoices.js. `update` is common, and counts only in services.js and in the files that import that one.
 * Otherwise every `update()` in the package would be analysed. reach.ts computes these names for each file.
 */
import { oncePer } from '../../../support/memoize.ts';
import { Access } from '../access.ts';

/** For each name, one number: the low bits say how it is used (`Access`), the others its {@link Spread}. */
export type Names = ReadonlyMap<string, number>;

export const Spread = {
  /** It is a property, as in `invoices.update()`, and not an export that is called by itself. */
  Property: 32,
  /** The name alone identifies it. Such a property is passed on to all importers, at any distance. */
  Distinctive: 64,
  /** An importer passes it on once more, as a file that creates the services does. */
  Near: 128,
  /** A counter with one bit for each further file that may pass it on. See {@link passedOnNearby}. */
  Hops: 256 | 512 | 1024,
} as const;

/** All bits below the lowest one of `Spread`. */
const ACCESS_BITS = Spread.Property - 1;

export const NO_NAMES: Names = new Map();

/** The access of a name, without the bits of its spread. */
export const accessOf = (names: Names, name: string): number => (names.get(name) ?? 0) & ACCESS_BITS;

export const hasSpread = (names: Names, name: string, spread: number): boolean =>
  ((names.get(name) ?? 0) & spread) !== 0;

/**
 * Merges maps of names. If the largest already contains the others, it is returned itself, so that a chain of
 * importers shares one map.
 */
export function unionOf(all: readonly Names[]): Names {
  const [largest = NO_NAMES, ...others] = [...new Set(all)].sort((a, b) => b.size - a.size);
  let union: Map<string, number> | undefined;
  for (const names of others) {
    for (const [name, bits] of names) {
      const known = (union ?? largest).get(name) ?? 0;
      if (bits & ~known) (union ??= new Map(largest)).set(name, known | bits);
    }
  }
  return union ?? largest;
}

const spreadsEverywhere = (bits: number): boolean =>
  (bits & Spread.Distinctive) !== 0 && (bits & Spread.Property) !== 0;

const NEAR_METHOD = Access.Call | Spread.Property | Spread.Near;

/** The methods with common names. They spread further only together with their object. */
export const commonMethodsIn = oncePer(
  (names: Names): Names =>
    new Map([...names].filter(([, bits]) => (bits & (NEAR_METHOD | Spread.Distinctive)) === NEAR_METHOD)),
);

/** Those of its dependencies' names that a file exposes to its own importers. `Near` is used up by that. */
export const passedOn = oncePer((names: Names): Names => {
  if ([...names.values()].every(spreadsEverywhere)) return names;
  const kept = [...names].filter(([, bits]) => spreadsEverywhere(bits) || bits & Spread.Near);
  return new Map(kept.map(([name, bits]) => [name, spreadsEverywhere(bits) ? bits : bits & ~Spread.Near]));
});

/**
 * The same for a very large package, where a name passes through at most three files that do not define it.
 * An import cycle would otherwise take `transform` to every file, and each unrelated `transform` would add
 * more names.
 */
export const passedOnNearby = oncePer(
  (names: Names): Names =>
    new Map(
      [...passedOn(names)]
        .filter(([, bits]) => bits & Spread.Hops)
        // Shifting the counter to the right uses up one hop.
        .map(([name, bits]) => [name, (bits & ~Spread.Hops) | ((bits >> 1) & Spread.Hops)]),
    ),
);
