/** The model of a package: JavaScript that does to errors and callbacks what the package does. */
export interface Library {
  readonly source: string;
  /**
   * The top-level name in `source` for each export: `p-retry:` is that package's default export,
   * `async:retry` a named one.
   */
  readonly exports: Readonly<Record<string, string>>;
  /**
   * Set if it never makes one call wait for another. Any other model may be a lock that prevents overlaps.
   */
  readonly isParallel?: true;
}

/** Exports whose models have the same names. */
export const sameNames = (prefix: string, names: readonly string[]): Library['exports'] =>
  Object.fromEntries(names.map((name) => [prefix + name, name]));
