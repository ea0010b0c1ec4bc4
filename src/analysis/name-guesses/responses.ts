/* Guesses which functions handle requests, and which calls answer them. */

/**
 * A serverless platform or a file router calls an exported `handler` or `POST` for each request. This can add
 * a report of a producer that is kept. A module that also exports `command` is for yargs.
 */
export const looksLikePlatformHandler = (name: string, exported: readonly string[]): boolean =>
  /^(?:handler|lambdaHandler|POST|PUT|PATCH|DELETE)$/.test(name) && !exported.includes('command');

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
