import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { visit } from 'unist-util-visit';

/**
 * The relative links in a package's Markdown files that lead to none of its files or folders, each as
 * `page: url`.
 */
export function linksLeaving(files: readonly string[]): string[] {
  const dead: string[] = [];
  for (const page of files.filter((file) => file.endsWith('.md') && !file.startsWith('dist/'))) {
    visit(fromMarkdown(readFileSync(path.join(import.meta.dirname, '../../..', page), 'utf8')), (node) => {
      if (!('url' in node) || /^(?:[a-z]+:|#)/i.test(node.url)) return;
      const target = path.posix.join(path.posix.dirname(page), node.url.replace(/\/?(?:#.*)?$/, ''));
      if (!files.some((file) => file === target || file.startsWith(`${target}/`))) {
        dead.push(`${page}: ${node.url}`);
      }
    });
  }
  return dead;
}
