/** The model of a package: JavaScript that does to errors and callbacks what the package does. */
export interface Library {
  readonly source: string;
  /** The top-level name in `source` for each export: `p-retry:` is that package's default export, `async:retry` a named one. */
  readonly exports: Readonly<Record<string, string>>;
}

/** Exports whose models have the same names. */
export const sameNames = (prefix: string, names: readonly string[]): Library['exports'] =>
  Object.fromEntries(names.map((name) => [prefix + name, name]));
