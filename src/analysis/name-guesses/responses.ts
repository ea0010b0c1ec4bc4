/* Guesses which functions handle requests, and which calls answer them. */

/**
 * A package's `asyncHandler(route)` passes a rejection to `next()`, which Express 4 does not do itself. This
 * can add a report, because the server then survives the error and keeps its producer.
 */
export const looksLikeCatchingWrapper = (name: string): boolean => /async|catch|promise/i.test(name);

/**
 * A serverless platform or a file router calls an exported `handler` or `POST` for each request. This can add
 * a report of a producer that is kept. A module that also exports `command` is for yargs.
 */
export const looksLikePlatformHandler = (name: string, exported: readonly string[]): boolean =>
  /^(?:handler|lambdaHandler|POST|PUT|PATCH|DELETE)$/.test(name) && !exported.includes('command');

/** An exported `(req, res)` function is a route. One with `next` is not: that may lead to unseen code. */
export const looksLikeRoute = (parameters: readonly (string | undefined)[]): boolean =>
  /^_?req(?:uest)?,res(?:ponse)?$/.test(parameters.join());

/**
 * `job.reject(error)` and `res.status(500).json(error)` answer the caller, and do not throw. This can remove
 * a note, and keeps the report of a commit after an abort.
 */
export const looksLikeAnswer = (path: readonly string[]): boolean =>
  /^(?:reject|callback|cb)$/.test(path.at(-1) ?? '') || looksLikeResponse(path);

/** A response goes to a client, which cannot replace the producer. This can add a report or a note. */
export const looksLikeResponse = ([first = '']: readonly string[]): boolean =>
  /^(?:res|response|reply)$/.test(first);

/** `Response.json()` and `NextResponse.json()` only build a response. This can add a report. */
export const looksLikeResponseClass = (libraryName = ''): boolean =>
  /(?:^|:)(?:Next)?Response\b/.test(libraryName);

/** `done()` and `callback(null)` tell the caller that its work has succeeded. This can add a report. */
export const looksLikeCompletion = (name: string): boolean => /^(?:callback|cb|done|next)$/.test(name);
