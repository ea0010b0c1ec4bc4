import manifest from '../package.json' with { type: 'json' };

const repository = (manifest as { repository?: { url: string } }).repository;

/** A rule's page in the installed package. This file is as deep in the package as the built ones. */
export const installedPageOf = (rule: string): URL => new URL(`../docs/rules/${rule}.md`, import.meta.url);

/**
 * The address of a rule's page: in the repository if package.json names one, and otherwise in the installed
 * package.
 */
export const documentationUrl = (rule: string, repositoryUrl = repository?.url): string =>
  repositoryUrl?.includes('https://')
    ? `${repositoryUrl.replaceAll(/^git\+|\.git$/g, '')}/blob/HEAD/docs/rules/${rule}.md`
    : installedPageOf(rule).href;
