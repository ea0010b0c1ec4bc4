// Loaded before a build's command line. Adds up the steps of its analyses, including those that verify fixes
// and the searches for injected publishers, and writes the sum to file descriptor 3.
// Writes nothing for a build that does not count steps.

import { existsSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

const file = path.join(path.dirname(process.argv[1]), 'core.cjs');
const core = existsSync(file) ? createRequire(import.meta.url)(file) : {};
const { analyseSource } = core;

if (analyseSource) {
  let steps = 0;
  core.analyseSource = (...args) => {
    const analysis = analyseSource(...args);
    steps += analysis.budget?.spent ?? NaN;
    return analysis;
  };
  process.on('exit', () => {
    if (!Number.isNaN(steps)) writeSync(3, String(steps + (core.stepsOfSearches?.() ?? 0)));
  });
}
