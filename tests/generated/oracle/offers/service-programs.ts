import * as fc from 'fast-check';
import { Choices } from '../generated/choices.js';
import { dialectOf } from '../generated/dialects/index.js';
import { programText, type GeneratedProgram } from '../generated/program-text.js';
import { choicesUpTo } from '../generated/search.js';
import { serviceSurroundings } from '../generated/surroundings.js';

/** Generated programs with clean-up, responses, wrappers and callers. */
export async function servicePrograms(
  client: Parameters<typeof dialectOf>[0],
  count: number,
): Promise<GeneratedProgram[]> {
  const pairs = await fc.sample(fc.tuple(choicesUpTo(20), choicesUpTo(16)), { numRuns: count, seed: 1_050 });
  return pairs.map(([own, around]) =>
    programText(new Choices(own), dialectOf(client), serviceSurroundings(new Choices(around))),
  );
}
