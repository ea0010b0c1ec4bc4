/* Finds the files that hand a file its producer or publisher. Each candidate is run once for each version of the project. */
import type { Handovers } from '../engine/wiring.js';
import { perEpoch } from '../modules/epoch.js';
import { readSource } from '../modules/file-system.js';
import { namesAtHand } from '../modules/transactional-names.js';
import { loadModule } from '../modules/parse.js';
import { codeOf, mentions } from '../modules/scan.js';
import { wiringCandidates } from '../modules/wiring-files.js';
import type { Settings } from '../settings.js';
import { runChecks, type Environment } from './run-checks.js';

const NOTHING: Handovers = { recipients: new Set(), decorations: [] };

const known = perEpoch(() => new WeakMap<Settings, Handovers>());

function search(file: string, { settings, cwd, root, parser }: Environment): Handovers {
  const module = loadModule(file, parser);
  const environment = { settings, cwd, root, parser, wiringFiles: [file], isSearch: true };
  try {
    return module ? runChecks(module, environment).handovers : NOTHING;
  } catch (error) {
    // The file's own analysis reports code that nests too deeply.
    if (error instanceof RangeError) return NOTHING;
    throw error;
  }
}

function handoversOf(file: string, environment: Environment): Handovers {
  const bySettings = known(`${environment.root ?? ''} ${file}`);
  const handovers = bySettings.get(environment.settings) ?? search(file, environment);
  bySettings.set(environment.settings, handovers);
  return handovers;
}

/** The files whose code gives a file, as it is on disk, something that reaches a transaction. The outermost come first. */
export function wiringOf(file: string, environment: Environment): string[] {
  const { root, parser } = environment;
  if (root === undefined) return [];
  const code = codeOf(readSource(file) ?? '');
  return wiringCandidates(file, code, root, (other) => namesAtHand(other, { root, parser })).filter(
    (other) => {
      const { recipients, decorations } = handoversOf(other, environment);
      return recipients.has(file) || decorations.some((name) => mentions(code, name));
    },
  );
}
