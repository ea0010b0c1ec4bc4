/** After an error the wrapper's producer may be unusable, and only a restart replaces it. That also ends its transaction. */
export function exit(error: unknown): never {
  console.error(error);
  process.exit(1);
}
