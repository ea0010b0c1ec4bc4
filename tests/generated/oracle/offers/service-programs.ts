import * as fc from 'fast-check';
import { Choices } from '../generated/choices.ts';
import { dialectOf } from '../generated/dialects/index.ts';
import { programText, type GeneratedProgram } from '../generated/program-text.ts';
import { choicesUpTo } from '../generated/search.ts';
import { serviceSurroundings } from '../generated/surroundings.ts';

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
