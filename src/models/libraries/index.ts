import { ASYNC } from './async.js';
import { COCKATIEL } from './cockatiel.js';
import { ES_TOOLKIT } from './es-toolkit.js';
import { EXPONENTIAL_BACKOFF } from './exponential-backoff.js';
import type { Library } from './library.js';
import { NODE_RETRY } from './node-retry.js';
import { P_RETRY } from './p-retry.js';
import { TS_RETRY_PROMISE } from './ts-retry-promise.js';

export const LIBRARIES: readonly Library[] = [
  ASYNC,
  COCKATIEL,
  ES_TOOLKIT,
  EXPONENTIAL_BACKOFF,
  NODE_RETRY,
  P_RETRY,
  TS_RETRY_PROMISE,
];
