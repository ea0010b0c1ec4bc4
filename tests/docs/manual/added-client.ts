/* Follows "Add a client" in CONTRIBUTING.md on a copy of the sources, so that the client is never shipped. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Linter } from 'eslint';
import type { Behaviour } from '../../../src/clients/index.ts';
import { project } from '../../harness/temporary-project.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';

const root = path.join(import.meta.dirname, '../../..');

const GUIDE = readFileSync(path.join(root, 'CONTRIBUTING.md'), 'utf8');

export const MINIMAL_PROFILE = blocksUnder(GUIDE, 'Add a client')[0]?.code ?? '';

/** Steps 2 and 4 of the guide: a file, the text after which to insert, and what to insert. */
const REGISTRATION = [
  ['src/clients/profile.ts', 'export type ClientId =', " 'acme' |"],
  ['src/clients/index.ts', "from './confluent.ts';", "\nimport { acme } from './acme.ts';"],
  ['src/clients/index.ts', 'profiles: readonly ClientProfile[] = [', 'acme, '],
  ['src/clients/packages.ts', 'CLIENT_PACKAGES: readonly string[] = [', "'acme-kafka',"],
  ['src/settings.ts', 'CLIENT_MODULES = [', "'acme-kafka',"],
] as const;

/** A program to lint, and the facts in which its client differs from the guide's. */
export interface Trial {
  readonly code: string;
  readonly behaviour?: Partial<Behaviour>;
  /** The client's entry in `RESUMABLE_TESTS`. */
  readonly resumableTest?: string | undefined;
}

/** Reads trials from its input, and prints the messages of each. */
const LINT_SCRIPT = `import { readFileSync } from 'node:fs';
import { acme } from './src/clients/acme.ts';
import { RESUMABLE_TESTS } from './src/rules/messages/error-spelling.ts';
import { messagesOf } from './tests/harness/lint.ts';

const original = { ...acme.behaviour };
const results = JSON.parse(readFileSync(0, 'utf8')).map(({ code, behaviour, resumableTest }, index) => {
  Object.assign(acme.behaviour, original, behaviour);
  RESUMABLE_TESTS.acme = resumableTest;
  // Each trial has a name of its own, so that it gets no cached analysis.
  return messagesOf(code, 'trial-' + index + '.js', 'all');
});
console.log(JSON.stringify(results));`;

/** A temporary copy of the sources, with the guide's profile registered. It lasts for the current test. */
export function sourcesWithClient(): string {
  const folder = project({ 'src/clients/acme.ts': MINIMAL_PROFILE, 'lint.ts': LINT_SCRIPT });
  for (const name of ['src', 'tests/harness', 'package.json', 'tsconfig.json']) {
    cpSync(path.join(root, name), path.join(folder, name), { recursive: true });
  }
  for (const name of ['node_modules', 'dist', 'tests/node_modules']) {
    symlinkSync(path.join(root, name), path.join(folder, name));
  }

  for (const [name, anchor, addition] of REGISTRATION) {
    const file = path.join(folder, name);
    const text = readFileSync(file, 'utf8');
    if (!text.includes(anchor)) throw new Error(`${name} lacks "${anchor}"`);
    writeFileSync(file, text.replace(anchor, anchor + addition));
  }
  return folder;
}

/** The messages of `strict` for each trial. All of them run in one new process. */
export function messagesWithClient(trials: readonly Trial[]): Linter.LintMessage[][] {
  const output = execFileSync(process.execPath, ['lint.ts'], {
    cwd: sourcesWithClient(),
    input: JSON.stringify(trials),
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  return JSON.parse(output) as Linter.LintMessage[][];
}

/** A program whose function `publish(record)` has this body, and shares `producer` with its other calls. */
export const publisher = (body: string): string => `import { Producer } from 'acme-kafka';
const producer = new Producer({ transactionalId: 'orders-0' });
export async function publish(record) {
  ${body}
}`;
