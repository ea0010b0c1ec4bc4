// The build prints those that an adapter imports, with the codes of the taxonomy: scripts/build/runner-codes.ts.

export const RETRIABLE: number[];
export const REFRESH_RETRIABLE: number[];
export const ABORTABLE: number[];
export const ABORTABLE_FROM_SEND: number[];
export const INVALID_CONFIGURATION: number[];
export const INVALID_TXN_STATE: number;
