import * as core from './core.ts';

/** The engine. In the bundle, deferred.ts takes the place of this module. */
export const loadCore = (): typeof core => core;
