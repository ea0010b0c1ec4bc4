import type { Analysis } from '../../analysis/result.js';
import { profileOf, type ClientId } from '../../clients/index.js';
import type { Operation } from '../../taxonomy/index.js';
import type { FileCoverage } from './result.js';

export const UNKNOWN_CLIENT = 'unknown';

const INSIDE_TRANSACTION: readonly Operation[] = ['send', 'sendOffsets', 'commit', 'abort'];

const nameOf = (client: ClientId): string =>
  client === 'kip-1050' || client === 'kafkajs-like' ? UNKNOWN_CLIENT : profileOf(client).label;

/**
 * Counts a file's transactions: the calls that begin one, directly or through a helper. A file that only works on a transaction that it
 * receives counts as one.
 */
export function coverageOf(file: string, { sources }: Analysis): FileCoverage[] {
  return [...new Set(sources.map(({ client }) => nameOf(client)))].flatMap((client) => {
    const own = sources.filter((source) => nameOf(source.client) === client);
    const begins = new Set(own.filter(({ operation }) => operation === 'begin').map(({ node }) => node));
    const isInside = own.some(({ operation }) => INSIDE_TRANSACTION.includes(operation));
    return begins.size > 0 || isInside ? { file, client, transactions: Math.max(1, begins.size) } : [];
  });
}
