/* The periods of timers, in milliseconds. */
import { nameIn, type Value } from './values.ts';

/**
 * The default of `transaction.timeout.ms`. A transaction does not last until the next tick of a longer
 * interval.
 */
export const LONGEST_TRANSACTION = 60_000;

/** A number or a product of numbers, as in `5 * 60 * 1000`; otherwise NaN. */
export function durationOf(value: Value | undefined): number {
  if (value?.kind === 'constant') return Number(value.value);
  return value?.kind === 'term' && nameIn(value, 'operator') === '*'
    ? durationOf(value.args[0]) * durationOf(value.args[1])
    : NaN;
}
