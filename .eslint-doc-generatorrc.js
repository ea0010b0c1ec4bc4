import { format, resolveConfig } from 'prettier';
import { withErrorCategories } from './scripts/docs/mistake-errors.ts';
import { withRecipeLinks } from './scripts/docs/recipe-links.ts';
import { splitIntoGroups } from './scripts/docs/rule-groups.ts';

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
    format(withErrorCategories(withRecipeLinks(content), path), {
      ...(await resolveConfig(path)),
      parser: 'markdown',
    }),
};
