import { ASYNC, ASYNC_EACH } from './async.js';
import { AWAIT_TO_JS } from './await-to-js.js';
import { BLUEBIRD } from './bluebird.js';
import { CLOSE_WITH_GRACE } from './close-with-grace.js';
import { COCKATIEL } from './cockatiel.js';
import { CONCURRENCY, PARALLEL_TASKS } from './concurrency.js';
import { DISPOSABLE_STACK } from './disposable-stack.js';
import { ES_TOOLKIT } from './es-toolkit.js';
import { EXPONENTIAL_BACKOFF } from './exponential-backoff.js';
import { GENERIC_POOL } from './generic-pool.js';
import { HONO } from './hono.js';
import type { Library } from './library.js';
import { MEMBERSHIP } from './membership.js';
import { NEVERTHROW } from './neverthrow.js';
import { NODE_RETRY } from './node-retry.js';
import { NODE } from './node.js';
import { OPENTELEMETRY } from './opentelemetry.js';
import { P_RETRY } from './p-retry.js';
import { P_TIMEOUT } from './p-timeout.js';
import { RXJS } from './rxjs.js';
import { TS_PATTERN } from './ts-pattern.js';
import { TS_RETRY_PROMISE } from './ts-retry-promise.js';

export const LIBRARIES: readonly Library[] = [
  ASYNC,
  ASYNC_EACH,
  AWAIT_TO_JS,
  BLUEBIRD,
  CLOSE_WITH_GRACE,
  COCKATIEL,
  CONCURRENCY,
  DISPOSABLE_STACK,
  ES_TOOLKIT,
  EXPONENTIAL_BACKOFF,
  GENERIC_POOL,
  HONO,
  MEMBERSHIP,
  NEVERTHROW,
  NODE_RETRY,
  NODE,
  OPENTELEMETRY,
  PARALLEL_TASKS,
  P_RETRY,
  P_TIMEOUT,
  RXJS,
  TS_PATTERN,
  TS_RETRY_PROMISE,
];
