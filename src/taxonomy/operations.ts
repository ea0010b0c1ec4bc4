/** The operations of a transactional producer, independent of each client's method names. */
export const OPERATIONS = [
  'create',
  'init',
  'begin',
  'send',
  'sendOffsets',
  'commit',
  'abort',
  'close',
] as const;

export type Operation = (typeof OPERATIONS)[number];

/** The two columns of KIP-1050's table. */
export type Api = 'producerApi' | 'transactionApi';

/**
 * The column of KIP-1050's table that applies to an operation.
 * Only send is the Producer API; sendOffsets and everything else is the Transaction API.
 */
export function apiOf(operation: Operation): Api {
  return operation === 'send' ? 'producerApi' : 'transactionApi';
}
