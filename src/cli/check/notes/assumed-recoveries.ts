import { realPathOf } from '../../../analysis/project/file-system.js';
import type { Footprint } from '../../../analysis/result.js';
import { relativePath } from '../../../support/relative-path.js';
import { KEPT_PRODUCER, type Note, type Report } from '../result.js';

/** The rule that would report such a handler. */
export const SWALLOWING_RULE = 'require-application-recoverable-path';

const ONE_STATUS =
  'This handler returns the same status for every error, and keeps a producer that may be unusable. No code was found that acts on that status. Make sure that the caller exits or recreates the producer, and does not resend after a failed commit.';

function unknownCallMessage(callee: string, place: string): string {
  const subject = `${callee === '' ? 'the call' : `\`${callee}()\``} at ${place}`;
  return `This handler swallows errors that leave the producer unusable, unless ${subject} handles them. The analysis does not follow that call. If it only records the failure, list it in the setting \`log\` to get a report. If it leads to an exit or a new producer, list it in \`surface\`. Pass settings with --settings.`;
}

/**
 * One note for each handler that is accepted only because unknown code may recover, unless it has a report.
 *
 * @param isChecked - Whether the run has applied {@link SWALLOWING_RULE} to a file.
 */
export function assumedRecoveryNotes(
  footprints: readonly Footprint[],
  reports: readonly Pick<Report, 'file' | 'line'>[],
  cwd: string,
  isChecked: (file: string) => boolean,
): Note[] {
  const nameOf = (path: string): string => relativePath(path, realPathOf(cwd));
  const notes = new Map<string, Note>();
  const recoveries = footprints.flatMap(({ assumedRecoveries }) => assumedRecoveries);
  for (const { handler, call, producer } of recoveries) {
    const [file, { line }] = [nameOf(handler.file), handler];
    if (!isChecked(file) || reports.some((report) => report.file === file && report.line === line)) continue;
    notes.set(`${file}:${line}`, {
      kind: KEPT_PRODUCER,
      file,
      line,
      message: call ? unknownCallMessage(call.callee, `${nameOf(call.at.file)}:${call.at.line}`) : ONE_STATUS,
      producerKey: producer,
    });
  }
  return [...notes.values()];
}
