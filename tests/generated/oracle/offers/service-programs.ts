import fc from 'fast-check';
import { Choices } from '../generated/choices.js';
import { dialectOf } from '../generated/dialects/index.js';
import { programText, type GeneratedProgram } from '../generated/program-text.js';
import { choicesUpTo } from '../generated/search.js';
import { serviceSurroundings } from '../generated/surroundings.js';

/** Generated programs with clean-up, responses, wrappers and callers. */
export const servicePrograms = (client: Parameters<typeof dialectOf>[0], count: number): GeneratedProgram[] =>
  fc
    .sample(fc.tuple(choicesUpTo(20), choicesUpTo(16)), { numRuns: count, seed: 1_050 })
    .map(([own, around]) =>
      programText(new Choices(own), dialectOf(client), serviceSurroundings(new Choices(around))),
    );
