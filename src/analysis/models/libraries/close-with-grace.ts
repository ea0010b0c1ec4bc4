import { libraryNameOf, type Value } from '../../domain/values.ts';
import { mayHaveRelease } from '../../project/installed/releases.ts';
import type { Library } from './library.ts';

const CLOSING = 'close-with-grace:().close()';

/** Since 2.1.0, `close()` returns the promise of its shutdown, which exits on every path. */
export const exitsBeforeSettling = (value: Value, file: string): boolean =>
  libraryNameOf(value) === CLOSING && mayHaveRelease(file, 'close-with-grace', '>=2.1.0');

/** The handler in `close().catch(handler)` never runs, and the caller goes on unless it awaits the result. */
export const CLOSE_WITH_GRACE: Library = {
  source: 'function chain(onFulfilled, onRejected) { return this; }',
  exports: Object.fromEntries(['then', 'catch', 'finally'].map((name) => [`${CLOSING}.${name}`, 'chain'])),
};
