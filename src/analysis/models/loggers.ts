/* Recognises loggers, metrics and error reporters: they read their arguments and let nothing escape. */
import { isNamed, type Settings } from '../../settings.ts';
import { oncePer } from '../../support/memoize.ts';
import { looksLikeLogging } from '../name-guesses/logging.ts';

interface LoggingPackage {
  /** The package's name, or `@scope/` for all packages of a scope. */
  readonly name: string;
  /**
   * How it is used. An autofix may delete a log line, but never a call of a monitor.
   *
   * - `methods`: a logger with a method for each level, as in `logger.warn('text')`.
   * - `function`: a logger that is called itself, as in `log('text')`.
   * - `monitor`: metrics, tracing or error tracking.
   */
  readonly use: 'methods' | 'function' | 'monitor';
  /** The only export that logs, if the package has others. */
  readonly onlyExport?: string;
}

/** The one list of such packages, for the analysis and for the fixes. */
const LOGGING_PACKAGES: readonly LoggingPackage[] = [
  { name: '@nestjs/common', use: 'methods', onlyExport: 'Logger' },
  { name: 'bunyan', use: 'methods' },
  { name: 'consola', use: 'methods' },
  { name: 'log4js', use: 'methods' },
  { name: 'loglevel', use: 'methods' },
  { name: 'pino', use: 'methods' },
  { name: 'winston', use: 'methods' },
  { name: 'debug', use: 'function' },
  { name: '@bugsnag/', use: 'monitor' },
  { name: '@sentry/', use: 'monitor' },
  { name: 'dd-trace', use: 'monitor' },
  { name: 'hot-shots', use: 'monitor' },
  { name: 'newrelic', use: 'monitor' },
  { name: 'prom-client', use: 'monitor' },
  { name: 'rollbar', use: 'monitor' },
];

const BUILT_INS = /^(?:console\b|process\.(?:std(?:out|err)|emitWarning)|util:debuglog)/;

export const loggingPackageOf = (specifier: string | undefined): LoggingPackage | undefined =>
  LOGGING_PACKAGES.find(({ name }) =>
    name.endsWith('/') ? specifier?.startsWith(name) : specifier === name,
  );

/** Whether a library function, such as `pino:().error`, belongs to the console or to a known package. */
export function isLoggingLibrary(library: string): boolean {
  const [specifier, member] = library.split(':');
  const known = member === undefined ? undefined : loggingPackageOf(specifier);
  return known ? member?.startsWith(known.onlyExport ?? '') === true : BUILT_INS.test(library);
}

/** Cached by the identity of the path, which is the same array on every execution of an instruction. */
const isLoggingPath = oncePer(looksLikeLogging);

/**
 * Whether a call only records.
 *
 * @param path - The names that spell the callee: `this.logger.error` is `['this', 'logger', 'error']`.
 * @param library - The library function that it resolves to, if any.
 */
export function isLogger(path: readonly string[], library: string | undefined, settings: Settings): boolean {
  if (isNamed(path, settings.log)) return true;
  if (isNamed(path, settings.surface)) return false;
  return (library !== undefined && isLoggingLibrary(library)) || isLoggingPath(path);
}
