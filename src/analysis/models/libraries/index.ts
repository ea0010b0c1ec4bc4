import { ASYNC, ASYNC_EACH } from './async.ts';
import { AWAIT_TO_JS } from './await-to-js.ts';
import { BLUEBIRD } from './bluebird.ts';
import { CLOSE_WITH_GRACE } from './close-with-grace.ts';
import { COCKATIEL } from './cockatiel.ts';
import { CONCURRENCY, PARALLEL_TASKS } from './concurrency.ts';
import { DISPOSABLE_STACK } from './disposable-stack.ts';
import { ES_TOOLKIT } from './es-toolkit.ts';
import { EXPONENTIAL_BACKOFF } from './exponential-backoff.ts';
import { GENERIC_POOL } from './generic-pool.ts';
import { HONO } from './hono.ts';
import type { Library } from './library.ts';
import { MEMBERSHIP } from './membership.ts';
import { NEVERTHROW } from './neverthrow.ts';
import { NODE_RETRY } from './node-retry.ts';
import { NODE } from './node.ts';
import { OPENTELEMETRY } from './opentelemetry.ts';
import { P_RETRY } from './p-retry.ts';
import { P_TIMEOUT } from './p-timeout.ts';
import { RXJS } from './rxjs.ts';
import { TS_PATTERN } from './ts-pattern.ts';
import { TS_RETRY_PROMISE } from './ts-retry-promise.ts';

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
