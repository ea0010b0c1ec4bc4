import { describe } from 'vitest';
import { itAgrees } from './agrees.js';
import { programsIn } from './programs.js';

// Each file has a dozen functions and takes thousands of runs even with a bound on them, which `PROVE=all` lifts.
describe.runIf(process.env['PROVE'] === 'wide').each([
  ['twins', 6],
  ['right-functions', 17],
  ['mistaken-functions', 23],
] as const)('what the %s programs do', { timeout: 900_000 }, (folder, least) => {
  itAgrees(programsIn(`tests/programs/${folder}`), least);
});
