import { PROTOCOL_ERRORS } from './protocol.ts';

const OLDER_NAMES: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: 'UNKNOWN',
  NOT_LEADER_OR_FOLLOWER: 'NOT_LEADER_FOR_PARTITION',
  COORDINATOR_LOAD_IN_PROGRESS: 'GROUP_LOAD_IN_PROGRESS',
  COORDINATOR_NOT_AVAILABLE: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  NOT_COORDINATOR: 'NOT_COORDINATOR_FOR_GROUP',
};

/**
 * Protocol errors that kafkajs knows, by code; every other code arrives as {@link UNKNOWN_CODE}.
 * Source: kafkajs 2.2.4, src/protocol/error.js.
 */
export const KAFKAJS_ERRORS = Object.fromEntries(
  Object.entries(PROTOCOL_ERRORS)
    .filter(([, { code }]) => code <= PROTOCOL_ERRORS.UNSTABLE_OFFSET_COMMIT.code)
    .map(([name, { code, retriable }]) => [code, { type: OLDER_NAMES[name] ?? name, retriable }]),
);

/**
 * What kafkajs makes of a code that its table lacks. Source: kafkajs 2.2.4, src/protocol/error.js,
 * unknownErrorCode.
 */
export const UNKNOWN_CODE = { code: -99, type: 'KAFKAJS_UNKNOWN_ERROR_CODE', retriable: false } as const;
