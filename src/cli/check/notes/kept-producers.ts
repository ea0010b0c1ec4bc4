/* Words the notes on producers that stay in use after a failure. */
import { keptProducersOf } from '../../../analysis/index.ts';
import { realPathOf } from '../../../analysis/project/file-system.ts';
import type { ExaminedFiles } from '../../../analysis/results/notes/importers.ts';
import { rules } from '../../../rules/index.ts';
import { filledIn, joined } from '../../../rules/messages/diagnostics.ts';
import {
  KEPT_PRODUCER_MESSAGES,
  messageIdOf,
  placeholdersOf,
} from '../../../rules/messages/kept-producers.ts';
import { asksForRecovery } from '../../../rules/no-unrecovered-producer.ts';
import type { LintedFile, SourceFile } from '../../source-file.ts';
import { recipePointer } from '../recipe-pointer.ts';
import { producerApiOf } from '../recreation.ts';
import { KEPT_PRODUCER_NOTE, UNCHECKED, type Note } from '../result.ts';
import { OMISSIONS } from './omissions.ts';

const SEARCH_IS_CUT = ' Not every importer of this file was analysed, and one of them may recover.';

/** The recipe for each kind of caller. None suits a timer that shares its producer with other callers. */
const RECIPES = {
  consumer: 'consumer',
  timer: 'outbox',
  'timer-and-others': undefined,
  others: 'publisher',
} as const;

export const keptProducerNotes = (
  file: SourceFile,
  { sourceCode, context }: LintedFile,
  files: ExaminedFiles,
  invocation: string,
): Note[] =>
  keptProducersOf(sourceCode, context, asksForRecovery(Object.values(rules)), files).flatMap(
    (kept): Note[] => {
      const { node, producer, client, calledBy, isSearchCut } = kept;
      const { problem, help } = KEPT_PRODUCER_MESSAGES[messageIdOf(kept)];
      const wording = { problem: isSearchCut ? problem + SEARCH_IS_CUT : problem, help };
      const recipe = RECIPES[calledBy];
      const note: Note = {
        kind: KEPT_PRODUCER_NOTE,
        file: file.name,
        line: node.loc.start.line,
        message: filledIn(joined(wording), placeholdersOf(kept, realPathOf(context.cwd))),
        asWarning: { rule: 'no-unrecovered-producer', column: node.loc.start.column + 1 },
        producerKey: producer,
        // The steps for recreating a producer do not apply to a consumer.
        ...(calledBy !== 'consumer' && { recreate: producerApiOf(client) }),
        ...(recipe && recipePointer(recipe, client, file, invocation)),
      };
      const omission = {
        kind: UNCHECKED,
        file: file.name,
        line: node.loc.start.line,
        ...OMISSIONS.importers,
      } as const;
      return isSearchCut ? [note, omission] : [note];
    },
  );
