/* Tells what the limits on importers and on the instances of a function have left unchecked. */
import { MAX_ACTIVATIONS, MAX_ANALYSED_IMPORTERS } from '../../../analysis/coverage-limits.js';
import type { Cause } from '../../../analysis/results/notes/unchecked-causes.js';

export const OMISSIONS = {
  importers: {
    reason: 'step-limit',
    message: `It is not checked whether the callers recover after a failure here, because at most ${MAX_ANALYSED_IMPORTERS} importers of a file are analysed. Check that each caller replaces the producer or exits, or do that in this file.`,
  },
  instances: {
    reason: 'step-limit',
    message: `This function is registered with different handlers, and only the first ${MAX_ACTIVATIONS} are checked. Check that the others do not overlap on one producer, and that they recover after a failure.`,
  },
} as const satisfies Record<string, Cause>;
