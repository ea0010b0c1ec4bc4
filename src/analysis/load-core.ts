import * as core from './core.js';

/** The engine. The build replaces this module with one that loads it at the first call (see tsdown.config.ts). */
export const loadCore = (): typeof core => core;
