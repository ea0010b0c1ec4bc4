/* Words the notes on what a limit has left out of the analysis of a file. */
import { MAX_ACTIVATIONS, MAX_ANALYSED_IMPORTERS } from '../../../analysis/coverage-limits.ts';
import type { Omission } from '../../../analysis/result.ts';
import { lineKeyOf } from '../../../analysis/results/line-key.ts';
import type { Cause } from '../../../analysis/results/notes/unchecked-causes.ts';
import type { CallerNote, CheckedFiles } from './unchecked-callers.ts';

export const OMISSIONS = {
  importers: {
    reason: 'step-limit',
    message: `It is not checked whether the callers recover after a failure here, because at most ${MAX_ANALYSED_IMPORTERS} importers of a file are analysed. Check that each caller replaces the producer or exits, or do that in this file.`,
  },
  instances: {
    reason: 'step-limit',
    message: `This function is registered with different handlers, and only the first ${MAX_ACTIVATIONS} are checked. Check that the others do not overlap on one producer, and that they recover after a failure.`,
  },
  'second-calls': {
    reason: 'step-limit',
    message:
      'The next call of this function is checked after only some of its failures, because they leave too many different states. Check that none of them leaves a broken producer in use. To have that checked, record all failures in one variable.',
  },
  'error-handlers': {
    reason: 'step-limit',
    message:
      'It is not checked which error handlers get the errors of this function, because a router that may mount it, or the code that sets up its server, was not read in full. Check that an error handler exits or replaces the broken producer. Otherwise replace it in the function that publishes, and rethrow the error.',
  },
  'long-import': {
    reason: 'step-limit',
    message:
      'The settings of a client or a worker, or a function that gets a publisher, come from this file. They are not checked, because its top level is too long. Move them to a shorter file.',
  },
} as const satisfies Record<string, Cause>;

function causeOf(omission: Omission, files: CheckedFiles): Cause {
  if (!('call' in omission)) return OMISSIONS[omission.kind];
  const call = files.spell(omission.call);
  const message =
    omission.kind === 'client'
      ? `This function is not checked with what ${call} passes to it, because its file takes too many steps. The rules that need the exact client are off here. Give the producer the client's type, in TypeScript or JSDoc.`
      : `This function is checked with the publishers of only some of its callers, and not with those at ${call}. Declare the class of each publisher that it gets, in TypeScript or JSDoc.`;
  return { reason: 'step-limit', message };
}

/** One note for each place and limit. */
export function omissionNotes(omissions: readonly Omission[], files: CheckedFiles): CallerNote[] {
  const groups = Map.groupBy(omissions, ({ at, kind }) => `${lineKeyOf(at)} ${kind}`);
  return [...groups.values()].flatMap(([first]) =>
    first ? { at: first.at, cause: causeOf(first, files) } : [],
  );
}
