import { realPathOf } from '../../../analysis/project/file-system.js';
import type { Footprint } from '../../../analysis/result.js';
import { relativePath } from '../../../support/relative-path.js';
import { KEPT_PRODUCER, type Note } from '../result.js';

function unknownCallMessage(callee: string, place: string): string {
  const subject = `${callee === '' ? 'the call' : `\`${callee}()\``} at ${place}`;
  return `This handler swallows errors that leave the producer unusable, unless ${subject} handles them. The analysis does not follow that call. If it only records the failure, list it in the setting \`log\` to get a report. If it leads to an exit or a new producer, list it in \`surface\`. Pass settings with --settings.`;
}

/**
 * One note for each handler that is accepted only because unknown code may recover.
 *
 * @param mayNoteHandler - Whether the handler at a line may get a note.
 */
export function assumedRecoveryNotes(
  footprints: readonly Footprint[],
  cwd: string,
  mayNoteHandler: (file: string, line: number) => boolean,
): Note[] {
  const nameOf = (path: string): string => relativePath(path, realPathOf(cwd));
  const notes = new Map<string, Note>();
  const recoveries = footprints.flatMap(({ assumedRecoveries }) => assumedRecoveries);
  for (const { handler, call, producer } of recoveries) {
    const [file, { line }] = [nameOf(handler.file), handler];
    if (!mayNoteHandler(file, line)) continue;
    notes.set(`${file}:${line}`, {
      kind: KEPT_PRODUCER,
      file,
      line,
      message: unknownCallMessage(call.callee, `${nameOf(call.at.file)}:${call.at.line}`),
      producerKey: producer,
    });
  }
  return [...notes.values()];
}
