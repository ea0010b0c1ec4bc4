import { isNamed, NO_SETTINGS, type Settings } from '../settings.js';

/**
 * Who gets an error and does nothing with it but write it down. A function that cannot be seen into is judged by its name here,
 * and only towards silence: a logger surfaces nothing, everything else is believed to act on what it gets.
 */
const levels =
  /^(log|error|warn|warning|info|debug|trace|fatal|verbose|silly|notice|critical|alert|emerg|child|http|dir|table|timeEnd)$/;
const recorders =
  /^(captureException|captureMessage|captureError|recordException|recordError|noticeError|trackException|trackError|logError|logException|logWarning|reportError|labels|increment|inc|dec|decrement|observe|gauge|histogram|timing|mark|setAttribute|setAttributes|setStatus|addEvent|setTag|setExtra|startTimer|countError|addBreadcrumb|emitWarning|debuglog|noop)$/;
const channels =
  /((?<!cata|back|dia|change|\bb)log|logger|console|stderr|stdout|sentry|bugsnag|rollbar|honeybadger|raygun|newrelic|datadog|statsd|apm|tracer|span|telemetry|metric|metrics|counter|gauge|histogram|monitor|monitoring|stats|pino|winston|bunyan|debug)s?$/i;
const receivers =
  /(sub|subject|subscriber|observer|controller|deferred|stream|sink|job|task|handlers?|hooks?|callbacks?|listeners?|events?|done|promise|request|response|reply|res|spinner|program|command|node|\$)$/i;
const bare =
  /^(log|logger|debug|warn|info|trace|print|println|captureException|captureError|captureMessage|logError|logWarn|logWarning|logFailure|logException|recordError|recordException|reportError|debugLog|debuglog|createDebug|noop)$/;

/** Whether a call, by the names it is spelled with (`this.logger.error` is `['this', 'logger', 'error']`), only writes down. */
export function isRecorder(path: readonly string[], settings: Settings = NO_SETTINGS): boolean {
  if (isNamed(path, settings.log)) return true;
  if (isNamed(path, settings.surface)) return false;
  const name = path.at(-1)?.replace(/^#/, '') ?? '';
  if (path.length === 1) return bare.test(name);
  const owner = path.at(-2)?.replace(/^#/, '') ?? '';
  if (recorders.test(name)) return true;
  // A log that is pushed to is a list.
  if (channels.test(owner)) return !(/^(push|unshift)$/.test(name) && /logs?$/i.test(owner));
  // What a class inherits as `error` ends a command of oclif, and goes to a flow's handler in Node-RED.
  if (owner === 'this' && name === 'error') return false;
  // Moleculer's broker ends the process.
  if (owner === 'broker' && name === 'fatal') return false;
  return levels.test(name) && !receivers.test(owner) && path[0] !== 'Promise';
}

/** Whether a function that is handed over only writes down: `logger.error`, `logger.error.bind(logger)`. */
export const isGivenRecorder = (path: readonly string[], settings: Settings): boolean =>
  isRecorder(path.at(-1) === 'bind' ? path.slice(0, -1) : path, settings);

/** Whether a call only waits, by its name. */
export const isPause = (name: string): boolean =>
  /^(sleep|delay|wait|pause|setTimeout|timeout|backoff|timers)/i.test(name);

/** Whether a call that gets nothing still ends or replaces what the error has made unusable, by its name. */
export const isRescue = (path: readonly string[], settings: Settings = NO_SETTINGS): boolean =>
  isNamed(path, settings.surface) ||
  // A worker of a cluster that leaves it ends.
  /\bworker\.disconnect$/.test(path.join('.')) ||
  givesUpProducer(path.at(-1) ?? '') ||
  (RESCUE.test(path.at(-1) ?? '') &&
    !(isPassive(path.at(-2) ?? '') && /^(close|stop|reset|reconnect)$/.test(path.at(-1) ?? '')));

const RESCUE =
  /(shut.?down|exit|restart|reconnect|recreate|reset|terminate|close|stop|crash|die|panic|bail|fail|fatal|abortProcess|unhealthy|replace|rebuild|reject|raise|escalate|recover|kill)/i;

/** Whether a function says by its name that a producer is not used again: `invalidateProducer`, `onFenced`. */
export const givesUpProducer = (name: string): boolean =>
  /^(invalidate|discard|evict|rotate|refresh|clear|drop|re(init\w*|new|cycle|create|connect|set|start|place))\w*(producers?|kafka)(client|instance|cache|connection|for\w*|by\w*)?$|^(on|mark|handle)\w*(broken|fenced)/i.test(
    name,
  );

/** Whether a method gives up what its owner has lent, by its name. */
export const isDiscarding = (name: string): boolean =>
  /^(end|quit|release|reset|invalidate|discard|evict|rotate|reinit\w*)$/.test(name);

/** Whether a function out of view may end the process, by its name: `shutdown()`, and not a method of something, `client.shutdown()`. */
export const isExit = (path: readonly string[]): boolean =>
  /^(graceful)?(shut.?down|exit|die|panic|crash)/i.test(path.at(-1) ?? '') && path.length === 1;

/** Whether a function takes the input back to where it was, by its name: `resetToLastCommittedPositions` of KIP-1050's template. */
export const isRewind = (name: string): boolean => name.startsWith('reset');

/** Whether a call throws unless its first argument is truthy, by its name in node:assert, invariant and Koa. */
export const assertsTruth = (path: readonly string[]): boolean =>
  /^(assert(\.ok)?|invariant|ctx\.assert)$/.test(path.join('.'));

/** Whether a function throws for what it does not accept, by its name: `assertAll(results)`, `rethrowIfFatal(error)`. */
export const isAssertion = (name: string): boolean =>
  /^(assert|ensure|check|verify|expect|require|unwrap|raise|invariant|exit|die|panic|bail)(?![a-z])|[tT]hrow/.test(
    name,
  );

/** Whether a function marks what is never reached, by its name. */
export const isUnreachable = (name: string): boolean =>
  /^(assertNever|assertUnreachable|unreachable|absurd)$/.test(name);

/** Whether a function keeps the failure of what it is given to itself, by its name: `ignoreErrors(transaction.abort())`. */
export const isGuard = (name: string): boolean =>
  /^(ignor|swallow|suppress|quiet|silent|safe|bestEffort|(to|tryCatch)$)/.test(name) || expectsFailure(name);

/** Whether a function gives a promise a deadline, and else hands on how it ends, by its name: `withTimeout(transaction.send(...), 5000)`. */
export const isDeadline = (name: string): boolean =>
  /^(with|p|promise|promiseWith)?(timeout|deadline)$/i.test(name);

/** Whether a function asserts that what it is given fails, by its name in node:assert, tap, AVA and chai-as-promised. */
export const expectsFailure = (name: string): boolean => /^(rejects|throwsAsync|isRejected)$/.test(name);

/** Whether a function takes the next things out of something, by its name. */
export const isTaking = (name: string): boolean =>
  /^(splice|take|poll|pull|dequeue|claim|receive|consume|drain|next)(?![a-z])/.test(name);

/** Whether a method out of view stops what has a producer, or gives it another one, by its name. */
export const isRenewal = (name: string): boolean =>
  /^(stop|shut.?down|restart|reconnect|recreate|renew|recover|(reset|recycle|replace)(Producer)?$)/i.test(
    name,
  );

/** Whether a value is a length of time, by its name or by being computed. */
export const isDuration = (name: string): boolean =>
  /^[*+]|^Math\.|delay|interval|backoff|pause|wait|millis|ms\b/i.test(name);

/** Whether a method calls a function once and gives what that gives, by its name: a span of OpenTelemetry, a lock of async-mutex, a database's transaction. */
export const isScope = (name: string): boolean =>
  /^(startActiveSpan|runExclusive|\$?transaction)$/.test(name);

/** Whether a method tells something out of view which step has been reached, by its name: an AbortController keeps one, too. */
export const isTransition = (name: string): boolean =>
  /^(abort$|mark|enter|transition|advance|moveTo|set(State|Phase|Stage|Step))/.test(name);

/** Whether a collection, a method or a mark is for what must not be used again, by its name. */
export const isForBroken = (name: string): boolean =>
  /^bad|broken|grave|trash|zombie|dispos|dead|defunct|failed|fenced|poison|tainted|invalid|unhealthy|quarantin|retire|discard|destroy|evict|clos(e|ing)/i.test(
    name,
  );

/** Whether a method answers a request or a message, by its name in Express, Fastify, Moleculer, NATS and `worker_threads`. */
export const isReply = (name: string): boolean => /^(json|send|reply|respond|postMessage)$/.test(name);

/** Whether a method answers that a request has failed, by its name in @fastify/sensible. */
export const isFailureReply = (name: string): boolean =>
  /^(internalServerError|badGateway|serviceUnavailable|gatewayTimeout)$/.test(name);

/** Whether a function is the one that hears how some work has ended, by its name. */
export const isCallback = (name: string): boolean => /^(callback|cb|done|ack)$/.test(name);

/** Whether a function tells how the program is configured, by its name. */
export const isSetting = (name: string): boolean => /transactional|exactlyOnce|enabled$/i.test(name);

/**
 * Whether a text that is looked for in an error speaks of input that was refused, and so is taken to be about the program's own errors.
 * A broker's message may do so too (`INVALID_RECORD`): a test for such a one is missed.
 */
export const isOfOwnError = (text: string): boolean =>
  /json|unexpected (token|end)|pars(e|ing)|validat|payload|schema|malformed|decod|deserial/i.test(text);

/** Whether a call out of view closes something, by its name. */
export const isClosing = (name: string): boolean =>
  /^(disconnect|close|destroy|dispose|shut.?down|stop|clean.?up|tear.?down)/i.test(name);

/** Whether something is a resource that neither has a producer nor keeps a service running, by its name. */
const isPassive = (name: string): boolean =>
  /^(db|pg|knex|prisma|mongo|mongoose|redis|sequelize|database|timer|span|file|cursor|spinner|browser)$/.test(
    lastWordOf(name),
  );

/** Whether something is a resource that has no producer in it, by its name. */
export const isOtherResource = (name: string): boolean =>
  isPassive(name) || /^(consumer|admin|socket|stream|watcher)$/.test(lastWordOf(name));

const lastWordOf = (name: string): string => /[A-Z]?[a-z]+$|[A-Z]+$/.exec(name)?.[0].toLowerCase() ?? '';

/** Whether a method is one that NestJS calls when the application ends. */
export const isShutdownHook = (name: string): boolean =>
  /^(onModuleDestroy|(on|before)ApplicationShutdown)$/.test(name);

/** Whether a function gives the transaction that is under way, by its name. A `getTransaction` that is waited for may as well begin one. */
export const givesCurrent = (name: string): boolean => /^(get(Store)?$|(get)?current)/i.test(name);

/** Whether a method leaves what its owner has as it is, by its name. */
export const changesNothing = (name: string): boolean =>
  /^((get|is|has|can|should|on)(?![a-z])|current|heartbeat|(sleep|delay|wait|pause|backoff)$)/.test(name);
