/*
 * routing-controllers and tsoa mount their controllers themselves, as in `RegisterRoutes(app)`. So any
 * middleware in the package may run before a controller, and may let one request pass at a time.
 */
import type { Entry, Machine } from '../machine.js';
import { layersOf } from './applications.js';
import { searchOtherFiles } from './handler-search.js';

/** Whether a file has a `@Middleware()` class with a `use` method. It counts as unknown middleware. */
function hasMiddlewareClass(m: Machine, file: string): boolean {
  const functions = m.project.load(file)?.functions ?? [];
  return (
    functions.some(({ name }) => name === 'use') &&
    functions.some(({ decorators }) => decorators.some(({ name }) => name === 'Middleware'))
  );
}

export function withGlobalMiddleware(m: Machine, entry: Entry): Entry {
  if (!entry.isController) return entry;
  searchOtherFiles(m);
  const before = m.project.errorHandlerFiles().some((file) => hasMiddlewareClass(m, file))
    ? [m.values.term('unknown')]
    : layersOf(m).flatMap(({ value, isErrorHandler }) => (isErrorHandler ? [] : value));
  return { ...entry, middleware: [...before, ...(entry.middleware ?? [])] };
}
