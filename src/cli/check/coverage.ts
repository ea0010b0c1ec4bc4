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
 * receives counts as one. A begin on one of the `lost` lines does not count.
 */
export function coverageOf(
  file: string,
  sources: Analysis['sources'],
  lost: ReadonlySet<string>,
): FileCoverage[] {
  return [...new Set(sources.map(({ client }) => nameOf(client)))].flatMap((client) => {
    const own = sources.filter((source) => nameOf(source.client) === client);
    const begins = new Set(own.filter(({ operation }) => operation === 'begin').map(({ node }) => node));
    const isInside = own.some(({ operation }) => INSIDE_TRANSACTION.includes(operation));
    const transactions =
      begins.size > 0
        ? [...begins].filter(({ loc }) => !lost.has(`${file}:${loc.start.line}`)).length
        : Number(isInside);
    return transactions > 0 ? { file, client, transactions } : [];
  });
}
