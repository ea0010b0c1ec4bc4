import type { Analysis } from '../../analysis/result.js';
import type { SourceFile } from '../source-file.js';
import { keptProducerNotes } from './kept-producers.js';
import type { Note } from './result.js';

type NoteSource = (file: SourceFile, analysis: Analysis) => readonly Note[];

const SOURCES: readonly NoteSource[] = [keptProducerNotes];

/** The notes on a file that was analysed. */
export const notesOn: NoteSource = (file, analysis) => SOURCES.flatMap((source) => source(file, analysis));
