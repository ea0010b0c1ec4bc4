import type { ModuleShape } from './profile.ts';

/** Drop-in forks, which have the API and the file layout of the original package. */
const FORKS = [
  { fork: 'kafkajs-fixes', original: 'kafkajs' },
  { fork: '@514labs/kafka-javascript', original: '@confluentinc/kafka-javascript' },
  { fork: 'node-rdkafka-imhoff', original: 'node-rdkafka' },
] as const;

export const forksOf = (name: string): string[] =>
  FORKS.filter(({ original }) => original === name).map(({ fork }) => fork);

/** Returns a client's modules, plus the same modules under the name of each fork. */
export function withForks(modules: Readonly<Record<string, ModuleShape>>): Record<string, ModuleShape> {
  const aliases = FORKS.flatMap(({ fork, original }) =>
    Object.entries(modules)
      .filter(([specifier]) => specifier === original || specifier.startsWith(`${original}/`))
      .map(([specifier, shape]) => [fork + specifier.slice(original.length), shape] as const),
  );
  return { ...modules, ...Object.fromEntries(aliases) };
}
