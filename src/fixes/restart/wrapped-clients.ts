/*
 * kafkajs and Platformatic can lose the first record after a failed send and its abort. A restart is
 * therefore wrong for a wrapper around them, even if it has the Java client's methods.
 */
import { dirname, join } from 'node:path';
import { profiles } from '../../clients/index.ts';
import { breaksOnFailedSend } from '../../clients/derived-facts.ts';
import { MAX_SCANNED_BYTES } from '../../analysis/coverage-limits.ts';
import { perProject } from '../../analysis/project/snapshot.ts';
import { foldersUpTo, isFile, readSource } from '../../analysis/project/file-system.ts';
import { dependenciesIn } from '../../analysis/project/resolution/manifest.ts';
import { memberFoldersOf } from '../../analysis/project/resolution/workspace.ts';
import { forksOf } from '../../clients/forks.ts';
import { AST_TOKEN_TYPES } from '../../support/syntax/estree.ts';
import type { FixContext } from '../candidate.ts';

const PACKAGES = profiles
  .filter(({ id }) => breaksOnFailedSend(id))
  .flatMap(({ label }) => [label, ...forksOf(label)]);
/** Matches `node_modules/kafkajs` and `npm:kafkajs@2`, but not `instrumentation-kafkajs`. */
const PACKAGE_NAME = new RegExp(`(?<![\\w.-])(?:${PACKAGES.join('|')})(?![\\w.-])`);
const LOCK_FILES = [
  'package-lock.json',
  'npm-shrinkwrap.json',
  'yarn.lock',
  'pnpm-lock.yaml',
  'bun.lock',
  'bun.lockb',
  'deno.lock',
];

/** A lock file that cannot be read, such as Bun's binary one, may name any package. */
function mayLockClient(file: string): boolean {
  const text = readSource(file, MAX_SCANNED_BYTES);
  return text === undefined ? isFile(file) : PACKAGE_NAME.test(text);
}

/** Whether a package.json or a lock file of the project names one of those packages. */
const namesClient = perProject((folder, root): boolean => {
  const above = [...foldersUpTo(folder, root)];
  return (
    [...above, ...memberFoldersOf(root)].some((member) =>
      PACKAGE_NAME.test([...dependenciesIn(member)].join()),
    ) || above.some((parent) => LOCK_FILES.some((name) => mayLockClient(join(parent, name))))
  );
});

/** Whether the project depends on one of those clients, or the file has its name as a string. */
export const mayWrapOtherClient = ({ sourceCode, location: { file, root } }: FixContext): boolean =>
  namesClient(dirname(file), root) ||
  sourceCode.ast.tokens.some(
    ({ type, value }) => type === AST_TOKEN_TYPES.String && PACKAGES.includes(value.slice(1, -1)),
  );
