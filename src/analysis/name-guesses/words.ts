/*
 * This folder holds the guesses that the analysis makes from names which users choose, with one file for each
 * subject. Most are about code that cannot be read or is not executed. The names in a library's own API
 * belong to its model. docs/reference/analysis.md lists the guesses.
 *
 * This file has the words that several subjects share.
 */

/** `getHTTPClient` gives `['get', 'http', 'client']`. */
export const wordsIn = (name: string): string[] =>
  (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map((word) => word.toLowerCase());

export const LOGGERS =
  /^(?:log|\w*logger|logging|console|stderr|stdout|sentry|statsd|apm|tracer|span|telemetry|metric|winston|pino)s?$/;
export const MONITORING_WORDS =
  /^(?:stat|statsd|dogstatsd|metric|counter|telemetry|analytic|prometheus|datadog|bugsnag|rollbar|reporter|reporting|tracker|tracking)s?$/;
export const RECOVERING_VERBS =
  /^(?:restart|reboot|shutdown|shut|terminate|exit|crash|kill|die|panic|recover|recreate|reinit|reinitiali[sz]e)$/;
