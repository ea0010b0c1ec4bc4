/*
 * routing-controllers and tsoa mount their controllers themselves, as in `RegisterRoutes(app)`. So any
 * middleware in the package may run before a controller, and may let one request pass at a time.
 */
import type { Entry, Interpreter } from '../interpreter.ts';
import { layersOf } from './applications.ts';
import { searchOtherFiles } from './handler-search.ts';

/** Whether a file has a `@Middleware()` class with a `use` method. It counts as unknown middleware. */
function hasMiddlewareClass(interpreter: Interpreter, file: string): boolean {
  const functions = interpreter.project.load(file)?.functions ?? [];
  return (
    functions.some(({ name }) => name === 'use') &&
    functions.some(({ decorators }) => decorators.some(({ name }) => name === 'Middleware'))
  );
}

export function withGlobalMiddleware(interpreter: Interpreter, entry: Entry): Entry {
  if (!entry.isController) return entry;
  searchOtherFiles(interpreter);
  const globalMiddleware = interpreter.project
    .errorHandlerFiles()
    .some((file) => hasMiddlewareClass(interpreter, file))
    ? [interpreter.values.term('unknown')]
    : layersOf(interpreter).flatMap(({ value, isErrorHandler }) => (isErrorHandler ? [] : value));
  return { ...entry, middleware: [...globalMiddleware, ...(entry.middleware ?? [])] };
}
