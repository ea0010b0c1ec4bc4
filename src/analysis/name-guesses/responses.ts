/* Guesses which functions handle requests, and which calls answer them. */
import { wordsIn } from './words.ts';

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

/** `{ ok: true }` is the outcome of a command, and `{ enabled: true }` is content. This can add a report. */
export const looksLikeOutcomeField = (name: string): boolean =>
  /^(?:ok|success|sent|done|status|message|(?!enabled|allowed)[a-z]+ed)$/.test(name);

/** `requestId` and `queuedAt` identify a command, and are not content. This can add a report. */
export const looksLikeReferenceField = (name: string): boolean =>
  /^(?:id|at|timestamp)$/.test(wordsIn(name).at(-1) ?? '');

/** `res.clearCookie()`, `req.session.destroy()` and `res.write()` are work. This can remove a report. */
export const looksLikeWorkOnRequest = (path: readonly string[]): boolean =>
  path.some((name) => /^(?:(?:set|clear)?cookie|session|log(?:in|out)|write)$/i.test(name));
