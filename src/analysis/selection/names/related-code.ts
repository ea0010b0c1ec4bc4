/*
 * The code of a package that can reach a transaction: the files that have one or import one, at any distance,
 * without their comments. The thresholds of the selection count only this, so other code changes no report.
 */
import { oncePer } from '../../../support/memoize.ts';
import { scanFile } from '../../project/file-scan.ts';
import { readSource } from '../../project/file-system.ts';
import { sourcesNear } from '../../project/package-index.ts';
import { withoutAllComments } from '../../project/scan.ts';
import { reachesTransactionFile } from '../transaction-files.ts';

const relatedAmong = oncePer((sources: readonly string[], root: string): readonly string[] =>
  sources.filter((source) => reachesTransactionFile(source, root)),
);

/** The files of a file's package that can reach a transaction. The whole package shares one list. */
export const relatedFilesNear = (file: string, root: string): readonly string[] =>
  relatedAmong(sourcesNear(file, root), root);

interface Words {
  readonly count: number;
  /** Each word once, separated by spaces. */
  readonly distinct: string;
}

const wordsByScan = oncePer((_scan: object, file: string): Words => {
  const words = withoutAllComments(readSource(file) ?? '').match(/[A-Za-z_$][\w$]*/g) ?? [];
  return { count: words.length, distinct: [...new Set(words)].join(' ') };
});

/** The words of a file's code. They are kept as long as its scan, and so until the file changes. */
export const wordsOfFile = (file: string): Words => wordsByScan(scanFile(file), file);
