import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** A block of code in a document. */
export interface Block {
  readonly language: string;
  readonly code: string;
  readonly line: number;
}

function pageIn(folder: string, rule: string): string {
  const file = path.join(import.meta.dirname, '../../..', folder, `${rule}.md`);
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** The text of a rule's page; empty if there is none. */
export const documentOf = (rule: string): string => pageIn('docs/rules', rule);

/** The text of the reference on the main rules. */
export const MAIN_RULES_REFERENCE = pageIn('docs/reference', 'main-rules');

/** The examples of a rule that the broker tests need and its page leaves out; empty if there are none. */
export const brokerExamplesOf = (rule: string): string => pageIn('tests/system/broker/rule-examples', rule);

/** The code blocks under every second- or third-level heading with this text. */
export function blocksUnder(text: string, heading: string): Block[] {
  const blocks: Block[] = [];
  let section = '';
  let subsection = '';
  let open: { language: string; line: number; code: string[] } | undefined;
  for (const [index, line] of text.split('\n').entries()) {
    const fence = /^```(\w*)/.exec(line);
    if (fence && open) {
      if (section === heading || subsection === heading) blocks.push({ ...open, code: open.code.join('\n') });
      open = undefined;
    } else if (fence) {
      open = { language: fence[1] ?? '', line: index + 1, code: [] };
    } else if (open) {
      open.code.push(line);
    } else if (line.startsWith('## ')) {
      [section, subsection] = [line.slice(3), ''];
    } else if (line.startsWith('### ')) {
      subsection = line.slice(4);
    }
  }
  return blocks;
}
