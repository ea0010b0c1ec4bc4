import { PROTOCOL_ERRORS } from './protocol.ts';

/**
 * The protocol errors that Platformatic knows, by code.
 * Source: @platformatic/kafka 1.35.0, dist/protocol/errors.js.
 */
export const PLATFORMATIC_ERRORS = Object.fromEntries(
  Object.entries(PROTOCOL_ERRORS).map(([apiId, { code, retriable }]) => [
    code,
    { apiId, canRetry: retriable },
  ]),
);
