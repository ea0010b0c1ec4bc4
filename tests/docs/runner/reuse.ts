// What work can do with the argument of a call that it has not awaited yet.

/** Visits the innermost objects first. */
function visit(value: unknown, change: (part: object) => void): void {
  if (typeof value !== 'object' || value === null) return;
  for (const part of value instanceof Map ? value.values() : Object.values(value)) visit(part, change);
  change(value);
}

const CHANGES = {
  'replaces the arrays': (part) => {
    for (const [name, value] of Object.entries(part)) if (Array.isArray(value)) Reflect.set(part, name, []);
  },
  'empties the collections': (part) => {
    if (Array.isArray(part)) part.length = 0;
    if (part instanceof Map) part.clear();
  },
  'overwrites the strings': (part) => {
    for (const [name, value] of Object.entries(part)) {
      if (typeof value === 'string') Reflect.set(part, name, '7');
    }
  },
  'overwrites the bytes': (part) => {
    if (Buffer.isBuffer(part)) part.fill('7');
  },
} satisfies Record<string, (part: object) => void>;

export type Reuse = keyof typeof CHANGES;
export const REUSES = Object.keys(CHANGES) as Reuse[];

export function callThenReuse<A, R>(call: (argument: A) => R, argument: A, reuse: Reuse | undefined): R {
  const result = call(argument);
  if (reuse) visit(argument, CHANGES[reuse]);
  return result;
}
