import { skipReasonOf } from '../../analysis/index.ts';
import type { HandlingMap } from './handling-map.ts';
import { handlingMapOf } from './handling-map-of.ts';
import { reportsOf } from './reports.ts';
import { withSuppressions } from './suppressions.ts';
import type { Configuration } from '../configuration.ts';
import type { Progress } from '../terminal/progress.ts';
import { selectedFiles } from '../selected-files.ts';
import {
  crashOf,
  parseSourceFile,
  skippedFile,
  type SkippedFile,
  type ReadFailure,
  type SourceFile,
} from '../source-file.ts';
import { suppressedReports } from '../suppressed-reports.ts';

export interface MappedFiles {
  readonly maps: readonly HandlingMap[];
  /** One message for each file that could not be mapped. */
  readonly errors: readonly string[];
  /** One message for each bundle, and each minified, compiled or oversized file. */
  readonly skipped: readonly string[];
}

function mapOf(file: SourceFile): HandlingMap | SkippedFile | ReadFailure {
  const parsed = parseSourceFile(file);
  if ('failure' in parsed) return parsed;
  const { sourceCode, context } = parsed;
  try {
    if (skipReasonOf(sourceCode, context) === 'compiled') return skippedFile(file.name, 'compiled');
    const map = { ...handlingMapOf(sourceCode, context), file: file.name };
    const reports = reportsOf(map);
    return reports.length > 0 ? withSuppressions(map, suppressedReports(reports, sourceCode, file)) : map;
  } catch (error) {
    return crashOf(file, error);
  }
}

/**
 * Maps the files that some paths name.
 *
 * @throws UsageError if a path matches nothing, or the configuration is wrong.
 */
export async function mappedFiles(
  paths: readonly string[],
  configuration: Configuration,
  progress: Progress,
): Promise<MappedFiles> {
  const maps: HandlingMap[] = [];
  const errors: string[] = [];
  const skipped: string[] = [];
  for await (const file of selectedFiles({ paths }, configuration, progress)) {
    if (typeof file === 'string') {
      errors.push(file);
      continue;
    }
    const map = 'kind' in file ? file : mapOf(file);
    // An ignored file is yielded only if the user has named it, so that is an error.
    if ('kind' in map) (map.kind === 'ignored' ? errors : skipped).push(`${map.file}: ${map.message}`);
    else if ('message' in map) errors.push(map.message);
    else maps.push(map);
  }
  return { maps, errors, skipped };
}
