import '@oxc-node/core/register';
import { format, resolveConfig } from 'prettier';

const { withErrorTable } = await import('./scripts/docs/mistake-errors.ts');
const { withRecipeLinks } = await import('./scripts/docs/recipe-links.ts');
const { splitIntoGroups } = await import('./scripts/docs/rule-groups.ts');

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
  // Without `description`: the first paragraph of each page says the same in more detail.
  ruleDocNotices: ['configs', 'fixableAndHasSuggestions'],
  ruleListSplit: splitIntoGroups,
  postprocess: async (content, path) =>
    format(withErrorTable(withRecipeLinks(content), path), {
      ...(await resolveConfig(path)),
      parser: 'markdown',
    }),
};
