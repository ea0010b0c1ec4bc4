import type { CallStyle, ClientId, ErrorVariant } from '../../../../src/clients/index.ts';
import { variantTable } from '../../../../src/analysis/domain/variants.ts';
import type { Operation } from '../../../../src/taxonomy/index.ts';
import { errorOf } from '../../../harness/oracle/fakes/error-of.ts';
import { effectOf, type Effect } from '../../../harness/oracle/invariants.ts';

/** Errors of one category that a program cannot distinguish, with a representative. */
export interface Group {
  readonly operation: Operation;
  readonly variant: ErrorVariant;
  readonly rows: ReadonlySet<ErrorVariant['row']>;
}

const samples = new WeakMap<ErrorVariant, Error>();

/** An error of that kind, made once: to be looked at, not thrown. */
function sampleOf(client: ClientId, variant: ErrorVariant): Error {
  let error = samples.get(variant);
  if (!error) samples.set(variant, (error = errorOf(client, variant)));
  return error;
}

/** The groups of each operation. */
export type Groups = ReadonlyMap<Operation, readonly Group[]>;

/** The operations that a run makes fail. */
export const RAISING = [
  'init',
  'begin',
  'send',
  'sendOffsets',
  'commit',
  'abort',
] as const satisfies readonly Operation[];

/**
 * Groups a client's errors by category and by `looks`, what the program can observe of them. `isWithLocal`
 * adds the client's own state errors.
 */
export function groupsOf(
  client: ClientId,
  style: CallStyle,
  looks: (error: Error, variant: ErrorVariant, operation: Operation) => string,
  isWithLocal = false,
): Groups {
  const groups = new Map<Operation, Group[]>();
  for (const operation of RAISING) {
    const byKey = new Map<string, { variant: ErrorVariant; rows: Set<ErrorVariant['row']> }>();
    for (const variant of variantTable(client, operation, style).variants) {
      // Of the local errors, only back-pressure can follow from the program's own calls.
      if (variant.row === 'local' && !isWithLocal && variant.beforeSend !== true) continue;
      const key = [
        effectOf(client, operation, variant),
        ['local', 'unknown'].indexOf(variant.row),
        looks(sampleOf(client, variant), variant, operation),
      ].join();
      const known = byKey.get(key);
      if (known) known.rows.add(variant.row);
      else byKey.set(key, { variant, rows: new Set([variant.row]) });
    }
    groups.set(
      operation,
      [...byKey.values()].map((group) => ({ operation, ...group })),
    );
  }
  return groups;
}

/** Merges the groups of each category. */
export function byEffect(client: ClientId, groups: Groups): Groups {
  return new Map(
    [...groups].map(([operation, all]) => {
      const merged = new Map<Effect, Group & { rows: Set<ErrorVariant['row']> }>();
      for (const { variant, rows } of all) {
        const effect = effectOf(client, operation, variant);
        const known = merged.get(effect);
        if (known) for (const row of rows) known.rows.add(row);
        else merged.set(effect, { operation, variant: { ...variant }, rows: new Set(rows) });
      }
      return [operation, [...merged.values()]] as const;
    }),
  );
}
