import { createRequire } from 'node:module';

// An import would first scan the file for its exports.
export default createRequire(import.meta.url)('./index.cjs');
