/* Guesses which calls may send a record. Fixes may use this guess, because it only lowers their tier. */

/**
 * A producer can reach a file under any name, so `bus.send()`, `bus.sendBatch()` and `bus.produce()` may all
 * send a record, unlike `res.status(500).sendFile(page)`. This can turn an autofix into a suggestion.
 */
export const looksLikeSend = (receiver: string, method: string): boolean =>
  /^(?:send|produce(?!r))/.test(method) && // `kafka.producer()` sends nothing
  !/^(?:res|response|reply|process)(?:\.(?:status|code)\(\w+\))?$/.test(receiver);
