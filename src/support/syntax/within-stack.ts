/**
 * The result of a recursive computation; undefined if the code that it reads nests deeper than the stack
 * allows.
 */
export function withinStack<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch (error) {
    if (error instanceof RangeError && /call stack/i.test(error.message)) return undefined;
    throw error;
  }
}
