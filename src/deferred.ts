/*
 * What `#load-clients`, `#load-core` and `#load-rules` are in the bundle (see package.json). Most lints need
 * none of these parts.
 */
import { createRequire } from 'node:module';

const load: (file: string) => unknown = createRequire(import.meta.url);

export const loadClients = (): unknown => load('./clients.cjs');
export const loadCore = (): unknown => load('./core.cjs');
export const loadRules = (): unknown => load('./rules.cjs');
export const RULE_METADATA = load('./rule-metadata.json');
