/** The model of a package: JavaScript that does to errors and callbacks what the package does. */
export interface Library {
  readonly source: string;
  /**
   * The top-level name in `source` for each export: `p-retry:` is that package's default export,
   * `async:retry` a named one.
   */
  readonly exports: Readonly<Record<string, string>>;
  /** It never makes one call of a function wait for another, so that overlapping calls are reported. */
  readonly isParallel?: true;
}

/** Exports whose models have the same names. */
export const sameNames = (prefix: string, names: readonly string[]): Library['exports'] =>
  Object.fromEntries(names.map((name) => [prefix + name, name]));
