import { createRequire } from 'node:module';

// An import would first scan the file for its exports.
const plugin = createRequire(import.meta.url)('./index.cjs');

export default plugin;
export const { meta, rules, configs, fingerprint } = plugin;
