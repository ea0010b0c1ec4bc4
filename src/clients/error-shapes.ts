import type { ErrorLayer, ErrorVariant } from './profile.ts';

/** Superclass by class, up to `Error`. */
export type SuperClasses = Readonly<Record<string, string>>;

/** Every class with its chain, nearest first, ending in `Error`. */
export function chainsOf(supers: SuperClasses): Readonly<Record<string, readonly string[]>> {
  const chainOf = (name: string): readonly string[] => {
    const above = supers[name];
    return above === undefined ? [name] : [name, ...chainOf(above)];
  };
  return Object.fromEntries(Object.keys(supers).map((name) => [name, chainOf(name)]));
}

/** An error of no known class, which may have any fields. */
export const ANY_ERROR: ErrorLayer = { classes: ['Error'], fields: {} };

/** The variant of an error that no row names and of which nothing is known. */
export const UNKNOWN_VARIANT: ErrorVariant = { row: 'unknown', layers: [ANY_ERROR], open: ['*'] };

/** A programming error that the JavaScript runtime throws. */
export const TYPE_ERROR: ErrorLayer = { classes: ['TypeError', 'Error'], fields: { name: 'TypeError' } };

/** Whether an error has neither a class nor a field of a client's. */
export const isShapeless = (layer: ErrorLayer): boolean => layer === ANY_ERROR || layer === TYPE_ERROR;

/**
 * Codes of Node.js connection errors (`net`, `dns`, `tls`), which kafkajs passes on as `code`, and
 * Platformatic in a cause.
 */
export const CONNECTION_CODES = [
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'CERT_HAS_EXPIRED',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'ERR_TLS_CERT_ALTNAME_INVALID',
  // A begin that follows a disconnect writes to the socket that was ended.
  'ERR_STREAM_WRITE_AFTER_END',
];

/** Keeps one of several variants that a program cannot tell apart and that belong to the same row. */
export function withoutDuplicates(variants: readonly ErrorVariant[]): readonly ErrorVariant[] {
  return [...new Map(variants.map((variant) => [JSON.stringify(variant), variant])).values()];
}
