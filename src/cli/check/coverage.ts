import { isUnidentified } from '../../clients/derived-facts.ts';
import { clientNameIn } from '../../analysis/results/findings/client-name.ts';
import { locationKey } from '../../analysis/results/line-key.ts';
import type { Analysis, ErrorSource } from '../../analysis/result.ts';
import { profileOf, type ClientId } from '../../clients/index.ts';
import type { Operation } from '../../taxonomy/index.ts';
import type { FileCoverage } from './result.ts';

export const UNKNOWN_CLIENT_ID = 'unknown';

/** The name of a share on the Java client's API. Its coverage has this as `api`, beside an unknown client. */
const JAVA_API = 'kip-1050';

const INSIDE_TRANSACTION: readonly Operation[] = ['send', 'sendOffsets', 'commit', 'abort'];

function nameOf(client: ClientId, path: string): string {
  // eslint-disable-next-line no-restricted-syntax -- this names the Java client's API
  if (profileOf(client).isJavaPort) return JAVA_API;
  return isUnidentified(client) ? UNKNOWN_CLIENT_ID : clientNameIn(path, client);
}

/** The call of an operation. It has no node, since that would keep its file's syntax tree in memory. */
interface OperationPlace extends Pick<ErrorSource, 'client' | 'operation'> {
  readonly range: readonly [number, number];
  readonly line: number;
}

export const withoutNode = ({ client, operation, node }: ErrorSource): OperationPlace => ({
  client,
  operation,
  range: node.range,
  line: node.loc.start.line,
});

export interface AnalysedFile extends Pick<Analysis, 'footprint'> {
  readonly sources: readonly OperationPlace[];
  readonly name: string;
  /** The real path. */
  readonly path: string;
}

/** The part that one file has in the transactions of one client. */
interface Share {
  readonly file: AnalysedFile;
  readonly client: string;
  /** The begins that it reaches, in any file. Empty if it only receives a transaction. */
  readonly begins: readonly string[];
  /** Its own calls that lead to an operation. */
  readonly calls: readonly string[];
}

function sharesOf(file: AnalysedFile, unseenWorkLines: ReadonlySet<string>): Share[] {
  const { name, path, sources, footprint } = file;
  const locationOf = ({ range }: OperationPlace): string =>
    locationKey({ file: path, start: range[0], end: range[1] });
  return [...new Set(sources.map(({ client }) => nameOf(client, path)))].flatMap((client) => {
    const ofClient = sources.filter((source) => nameOf(source.client, path) === client);
    const starts = ofClient.filter(({ operation }) => operation === 'begin');
    const checkedStarts = new Set(
      starts.filter(({ line }) => !unseenWorkLines.has(`${name}:${line}`)).map(locationOf),
    );
    const inside = ofClient.filter(({ operation }) => INSIDE_TRANSACTION.includes(operation)).map(locationOf);
    const isCovered = starts.length > 0 ? checkedStarts.size > 0 : inside.length > 0;
    if (!isCovered) return [];

    const begins = footprint.begins
      .filter(
        ({ entry, calls }) =>
          checkedStarts.has(locationKey(entry)) || calls.some(({ at }) => checkedStarts.has(locationKey(at))),
      )
      .map(({ at }) => locationKey(at));
    return { file, client, begins, calls: [...checkedStarts, ...inside] };
  });
}

/**
 * Counts the transactions of each file. A begin that several files reach counts for only one: preferably a
 * file that knows its client, and then the file that contains the begin. A file that only receives a
 * transaction counts one, unless a file with a begin calls it. Begins on `unseenWorkLines` do not count.
 */
export function coverageOf(
  files: readonly AnalysedFile[],
  unseenWorkLines: ReadonlySet<string>,
): FileCoverage[] {
  const shares = files.flatMap((file) => sharesOf(file, unseenWorkLines));
  // A known client outweighs holding the begin.
  const rankOf = ({ client, calls }: Share, begin: string): number =>
    2 * Number(client !== UNKNOWN_CLIENT_ID && client !== JAVA_API) + Number(calls.includes(begin));
  const owners = new Map<string, Share>();
  for (const share of shares) {
    for (const begin of share.begins) {
      const owner = owners.get(begin);
      if (!owner || rankOf(share, begin) > rankOf(owner, begin)) owners.set(begin, share);
    }
  }

  const isCalledFromBegin = ({ file, calls }: Share): boolean =>
    shares.some(
      (other) =>
        other.file !== file &&
        other.begins.length > 0 &&
        calls.some((call) => other.file.footprint.followed.has(call)),
    );
  return shares.map((share) => ({
    file: share.file.name,
    ...(share.client === JAVA_API ? { client: UNKNOWN_CLIENT_ID, api: JAVA_API } : { client: share.client }),
    transactions:
      share.begins.length > 0
        ? new Set(share.begins.filter((begin) => owners.get(begin) === share)).size
        : Number(!isCalledFromBegin(share)),
  }));
}
