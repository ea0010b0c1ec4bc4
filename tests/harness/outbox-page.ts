/* The code blocks of the outbox recipe's page. */
import { readFileSync } from 'node:fs';
import { blocksUnder } from './manual/rule-documents.ts';

const page = readFileSync(new URL('../../docs/recipes/outbox.md', import.meta.url), 'utf8');

function codeUnder(heading: string, language: string, index = 0): string {
  const found = blocksUnder(page, heading).filter((block) => block.language === language)[index];
  if (!found) throw new Error(`docs/recipes/outbox.md has no ${language} block under "${heading}".`);
  return found.code;
}

export const RELAY = codeUnder('The relay', 'ts');
export const POSTGRES_TABLE = codeUnder('With PostgreSQL', 'sql');
export const POSTGRES_INSERT = codeUnder('With PostgreSQL', 'sql', 1);
export const POSTGRES_MIGRATION = codeUnder('With PostgreSQL', 'sql', 2);
export const POSTGRES_START_UP = codeUnder('With PostgreSQL', 'ts');
