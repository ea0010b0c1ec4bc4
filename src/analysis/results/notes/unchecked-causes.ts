/* Why a transaction was not checked, and what helps. */
import { MAX_FILE_BYTES, MAX_SOURCE_BYTES } from '../../coverage-limits.ts';
import { importPathOf, packageNameOf } from '../../project/installed/installed-paths.ts';
import type { Obstacle, UnreadableFile } from '../../project/installed/installed-wrappers.ts';
import type { ImportTarget } from '../../project/resolution/resolver.ts';
import { PNPM_WORKSPACE } from '../../project/resolution/workspace.ts';
import { isClientPackage } from '../../../clients/packages.ts';

export interface Cause {
  /** A stable name for programs. */
  readonly reason:
    | 'unknown-package'
    | 'unreadable-package'
    | 'unresolved-import'
    | 'imports-not-followed'
    | 'unknown-origin'
    | 'component'
    | 'too-large'
    | 'lost-transaction'
    | 'unknown-work'
    | 'step-limit'
    | 'unfollowed-call';
  /** One sentence with the problem, and then the help. */
  readonly message: string;
  /** The setting that would have it checked. */
  readonly setting?: 'modules' | 'types' | 'crossFile';
}

/** Whether a cause is about a transaction's own begin or work, and not about its callers. */
export const isOfOwnTransaction = ({ reason }: Cause): boolean => reason !== 'unfollowed-call';

const NOT_CHECKED = 'This transaction is not checked, because';
export const UNKNOWN_ORIGIN: Cause = {
  reason: 'unknown-origin',
  setting: 'types',
  message: `${NOT_CHECKED} its producer could not be traced to a Kafka client, or no path was found to its begin. If the producer lacks the client's type, add it in TypeScript or JSDoc, or turn on the setting \`types\`.`,
};
const IMPORTS_OFF: Cause = {
  reason: 'imports-not-followed',
  setting: 'crossFile',
  message: `${NOT_CHECKED} its producer is imported, and the setting \`crossFile\` is false. Turn it on, or describe the import in the setting \`modules\`.`,
};
export const COMPONENT: Cause = {
  reason: 'component',
  message: `${NOT_CHECKED} \`check\` does not analyse Vue, Svelte or Astro files. Move it to a JavaScript or TypeScript module, or lint the file with ESLint and the framework's parser.`,
};
export const TOO_LARGE: Cause = {
  reason: 'too-large',
  message: `The transactions of this file are not checked, because it is larger than ${MAX_SOURCE_BYTES / 1e6} MB. Move them to a smaller file, or pass \`--ignore-pattern\` if it is generated.`,
};

const unknownClientApi = (specifier: string): Cause => ({
  ...UNKNOWN_ORIGIN,
  message: `${NOT_CHECKED} its producer comes from '${specifier}' in a way that the analysis does not follow. If the producer lacks the client's type, add it in TypeScript or JSDoc, or turn on the setting \`types\`.`,
});

const unknownPackage = (specifier: string): Cause => ({
  reason: 'unknown-package',
  setting: 'modules',
  message: `${NOT_CHECKED} its producer comes from '${specifier}', which is neither a Kafka client nor an installed package that depends on one. Install the dependencies, or describe that package in the setting \`modules\`.`,
});

/** What is wrong with a wrapper's file, and what would make it readable. */
const OBSTACLES: Readonly<Record<Obstacle, readonly [problem: string, remedy: string]>> = {
  'too-large': [`is too large (over ${MAX_FILE_BYTES / 1e6} MB)`, 'Build the package without bundling'],
  'too-deep': [
    'is beyond the files that are searched from its entry',
    'Import that file directly if the package exports it',
  ],
  minified: ['is minified', 'Build the package without minifying'],
  es5: ['is compiled to ES5', 'Build the package for ES2016 or later'],
  'inlined-client': [
    'has the Kafka client bundled into it',
    'Build the package with the client as an external dependency',
  ],
  'other-compiler': [
    'is in a build format that is not supported',
    'Build the package with tsc or esbuild, as CommonJS or ES modules',
  ],
  'not-understood': [
    'has code that the analysis cannot follow',
    'If a compiler has generated that code, build the package with tsc or esbuild',
  ],
  unparsable: ['cannot be parsed', 'Reinstall or upgrade the package'],
  missing: ['is missing or empty', 'Reinstall or upgrade the package'],
  archived: ["is in an archive of Yarn's Plug'n'Play", 'Set `nodeLinker: node-modules` in .yarnrc.yml'],
  linked: ['is linked from outside the project', 'Install the package from a tarball or a registry'],
};

export function unreadableWrapper(name: string, { file, obstacle, name: part }: UnreadableFile): Cause {
  const [problem, remedy] = OBSTACLES[obstacle];
  const subject = obstacle === 'linked' || obstacle === 'archived' ? 'it' : importPathOf(file);
  return {
    reason: 'unreadable-package',
    setting: 'modules',
    message: `Transactions through '${name}' are not checked, because ${subject} ${problem}${part ? `, at \`${part}\`` : ''}. ${remedy}, or describe it in the setting \`modules\`.`,
  };
}

/** The cause for a transaction that begins in `file`, which belongs to an installed package. */
export const lostInPackage = (file: string): Cause => ({
  reason: 'lost-transaction',
  setting: 'modules',
  message: `${NOT_CHECKED} its sends could not be followed through '${packageNameOf(file)}'. Describe that package in the setting \`modules\`.`,
});

function whyUnresolved(target: ImportTarget): string {
  const { reason, workspaceError } = target.kind === 'unresolved' ? target : {};
  if (reason === 'outside-root') return 'which is outside the project. Describe it in the setting `modules`.';
  if (workspaceError !== undefined) {
    return `which was not found because ${PNPM_WORKSPACE} cannot be read: ${workspaceError}.`;
  }
  return 'for which no file was found. Map it in the `paths` of tsconfig.json, or generate that file if your framework does so. Use the setting `modules` only if it exports a client, a producer or a function that passes a transaction to a callback.';
}

/** @param subject - The start of the message, which the import's specifier continues. */
export const unresolvedImport = (subject: string, specifier: string, target: ImportTarget): Cause => ({
  reason: 'unresolved-import',
  setting: 'modules',
  message: `${subject} '${specifier}', ${whyUnresolved(target)}`,
});

export const isMissingImport = (target: ImportTarget): boolean =>
  target.kind === 'unresolved' && target.reason !== 'asset';

/** The cause for a begin whose receiver comes from an import. */
export function causeOfImport(specifier: string, target: ImportTarget, followsImports: boolean): Cause {
  if (target.kind === 'package') {
    if (target.unread) return unreadableWrapper(target.name, target.unread);
    return isClientPackage(target.name) ? unknownClientApi(specifier) : unknownPackage(specifier);
  }
  if (!followsImports) return IMPORTS_OFF;
  return isMissingImport(target)
    ? unresolvedImport(`${NOT_CHECKED} its producer comes from`, specifier, target)
    : UNKNOWN_ORIGIN;
}

/** `entry` is the place of the outermost function that was followed. */
export const lostTransaction = (entry: string): Cause => ({
  reason: 'lost-transaction',
  message: `${NOT_CHECKED} no send, commit or abort was reached from its begin: it is lost where the function at ${entry} ends. Call its sends and its commit directly in the function that begins it.`,
});

/** The cause for a call of unknown code during a transaction. `library` is the package that it comes from. */
export const unknownWork = (callee: string | undefined, library: string | undefined): Cause => ({
  reason: 'unknown-work',
  message: `The transaction is not checked inside ${callee ? `\`${callee}()\`` : 'this call'}, ${
    library === undefined
      ? 'which was not followed. Make sure that it repeats no send or abort, and drops no error.'
      : `because '${library}' is not analysed. Make sure that it does not repeat a send or an abort, or drop their errors.`
  }`,
});

export const UNKNOWN_CALLBACK: Cause = {
  reason: 'lost-transaction',
  message: `${NOT_CHECKED} the callback of this operation comes from code that is not analysed, so its error cannot be followed. Use \`promisify\` of node:util, or handle the error in a callback of your own.`,
};

/** The cause for a decorator from a package on a method that sends. */
export const unknownDecorator = (name: string, library: string): Cause => ({
  reason: 'unknown-work',
  message: `What \`@${name}\` does with this method's sends is not checked, because '${library}' is not analysed. Make sure that it does not call the method again after an error, or drop the error.`,
});

export const untracedSend = (name: string): Cause => ({
  reason: 'unfollowed-call',
  message: `This \`${name}()\` is not checked, because it was not traced to a transaction. Give its receiver the client's transaction type, in TypeScript or JSDoc.`,
});

/** @param isRecovered - The wrapped function replaces its producer after a failure, or exits. */
export const unknownWrapper = (isRecovered: boolean): Cause => ({
  reason: 'unfollowed-call',
  message: `This call runs a transaction through code that is not analysed, so what happens to its errors from here on is not checked. ${
    isRecovered
      ? 'Make sure that nothing repeats the call after a failed commit.'
      : 'Recover the producer inside the wrapped function.'
  }`,
});
