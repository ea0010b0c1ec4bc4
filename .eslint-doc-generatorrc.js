import '@oxc-node/core/register';
import { format, resolveConfig } from 'prettier';

const { withSourceLinks } = await import('./scripts/docs/rule-sources.js');

/** @type {import('eslint-doc-generator').GenerateOptions} */
export default {
  configEmoji: [
    ['recommended', '✅'],
    ['strict', '🔒'],
  ],
  ignoreConfig: [
    'recommended-type-checked',
    'recommended-legacy',
    'strict-legacy',
    'recommended-type-checked-legacy',
  ],
  postprocess: async (content, path) =>
    format(withSourceLinks(content, path), { ...(await resolveConfig(path)), parser: 'markdown' }),
};
