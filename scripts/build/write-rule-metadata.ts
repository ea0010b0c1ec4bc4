// Part of the build: writes what ESLint reads of the rules before it lints any file, so that their code can
// be loaded later.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RULE_METADATA } from '../../src/rules/load-rules.ts';
import { root } from '../root.ts';

// The links depend on where the package is installed.
const json = JSON.stringify(RULE_METADATA, (key, value: unknown) => (key === 'url' ? undefined : value));
writeFileSync(join(root, 'dist/rule-metadata.json'), json);
