/* Words the notes on producers that outlive a failed commit. */
import { realPathOf } from '../../../analysis/project/file-system.js';
import type { Footprint } from '../../../analysis/result.js';
import { footprintsOf, type ExaminedFiles } from '../../../analysis/results/notes/importers.js';
import { keptProducersIn, type KeptProducer } from '../../../analysis/results/notes/kept-producers.js';
import { filledIn, joined } from '../../../rules/messages/diagnostics.js';
import { KEPT_PRODUCER_MESSAGES, messageIdOf } from '../../../rules/messages/kept-producers.js';
import type { SourceFile } from '../../source-file.js';
import { recipeForCallers, recipePointer } from '../recipe-pointer.js';
import { producerApiOf } from '../recreation.js';
import { KEPT_PRODUCER, type Note, type Report } from '../result.js';

const OUT_OF_SIGHT = {
  problem:
    'A failed commit can leave {{producer}} unusable, and the analysis cannot see whether the code that gets the error recovers.',
  help: 'Make sure that it exits or recreates the producer.',
};

function messageOf(kept: KeptProducer): string {
  const { cause, producer, isInConsumer } = kept;
  const usual = KEPT_PRODUCER_MESSAGES[messageIdOf(kept)];
  const outOfSight = isInConsumer ? { ...OUT_OF_SIGHT, help: usual.help } : OUT_OF_SIGHT;
  return filledIn(joined(cause === 'out-of-sight' ? outOfSight : usual), { producer });
}

function noteOn(
  kept: KeptProducer,
  file: SourceFile,
  footprints: readonly Footprint[],
  invocation: string,
): Note {
  const { node, cause, producer, client, isInConsumer, commits } = kept;
  const note = {
    kind: KEPT_PRODUCER,
    file: file.name,
    line: node.loc.start.line,
    message: messageOf(kept),
    asWarning: { rule: 'no-unrecovered-producer', column: node.loc.start.column + 1 },
    ...(commits.length > 0 && { commitKeys: commits }),
  } as const;
  if (cause === 'status') return { ...note, producerKey: producer };
  const recipe = isInConsumer ? 'consumer' : recipeForCallers(commits, footprints);
  return {
    ...note,
    ...(!isInConsumer && { recreate: producerApiOf(client) }),
    ...(recipe && recipePointer(recipe, client, file, invocation)),
  };
}

/** @param mayNoteHandler - Whether a handler that returns a status may get a note at its line. */
export const keptProducerNotes = (
  analysed: readonly SourceFile[],
  files: ExaminedFiles,
  invocation: string,
  mayNoteHandler: (file: string, line: number) => boolean,
): Note[] =>
  analysed.flatMap((file) => {
    const linted = files.get(realPathOf(file.path));
    return (linted ? keptProducersIn(linted, files) : [])
      .filter(({ cause, node }) => cause !== 'status' || mayNoteHandler(file.name, node.loc.start.line))
      .map((kept) => noteOn(kept, file, footprintsOf(files), invocation));
  });

/** Whether each transaction of a note has a report that already asks for a new producer or an exit. */
export const isCoveredBy = (reports: readonly Report[], { commitKeys }: Note): boolean =>
  commitKeys?.every((commit) => reports.some((report) => report.commitKeys?.includes(commit))) ?? false;
