import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../../../src/support/memoize.ts';
import { walk } from '../../../src/support/syntax/walk.ts';
import type { Refactoring } from './rewriter.ts';

type Node = TSESTree.Node;

const MEMBERS: readonly T[] = [T.MethodDefinition, T.PropertyDefinition];

/** The programs' names for loggers whose code cannot be read. Only such a name says that a call logs. */
const UNKNOWN_LOGGERS: readonly string[] = ['log', 'logger', 'metrics', 'span', 'tracer', 'Sentry'];

/**
 * The identifiers of variables, and of the members that are used only through `this` in classes without a
 * base.
 */
const renamedIn = oncePer((source: TSESLint.SourceCode): ReadonlySet<Node> => {
  // The variables of enums and namespaces are also read as members.
  const variables = (source.scopeManager?.scopes ?? [])
    .filter(({ block }) => block.type !== T.TSEnumDeclaration && block.type !== T.TSModuleDeclaration)
    .flatMap((scope) => scope.variables);
  const identifiers = new Set<Node>(
    variables.flatMap(({ identifiers: declared, references }) =>
      declared.length === 0 ? [] : [...declared, ...references.map(({ identifier }) => identifier)],
    ),
  );
  const members: TSESTree.Identifier[] = [];
  const declared = new Set<string>();
  const foreign = new Set(['constructor', 'then']);
  let hasBase = false as boolean;
  walk(source.ast, source.visitorKeys, (node) => {
    hasBase ||= 'superClass' in node && node.superClass !== null;
    if (node.type !== T.Identifier) return;
    const { parent, name } = node;
    const isDeclaration = MEMBERS.includes(parent.type) && 'key' in parent && parent.key === node;
    const isOnThis = parent.type === T.MemberExpression && parent.object.type === T.ThisExpression;
    const isPropertyOfParameter = [parent, parent.parent].some((one) => one?.type === T.TSParameterProperty);
    if (isDeclaration || isPropertyOfParameter) declared.add(name);
    if (isDeclaration || isPropertyOfParameter || (isOnThis && !parent.computed)) {
      members.push(node);
      identifiers.delete(node);
    } else if (!identifiers.has(node) || parent.type === T.Property) {
      foreign.add(name);
    }
  });
  const kept = new Set(
    members.map(({ name }) => name).filter((name) => hasBase || foreign.has(name) || !declared.has(name)),
  );
  // TypeScript's `this` parameter is none.
  kept.add('this');
  // JSDoc refers to parameters and types by name.
  for (const { value } of source.getAllComments()) {
    for (const word of value.startsWith('*') && value.includes('@') ? (value.match(/[\w$]+/g) ?? []) : []) {
      kept.add(word);
    }
  }
  return new Set(
    [...identifiers, ...members].filter(
      (node) => node.type === T.Identifier && !kept.has(node.name) && !UNKNOWN_LOGGERS.includes(node.name),
    ),
  );
});

/** A name that keeps nothing of the old one but its case and its identity. */
const meaningless = (name: string): string =>
  `${/^[A-Z]/.test(name) ? 'N' : 'n'}${Buffer.from(name).toString('hex')}`;

/** Renames each identifier for which `newNameOf` has a name. */
const renaming =
  (newNameOf: (name: string, source: TSESLint.SourceCode) => string | undefined): Refactoring =>
  (node, file) => {
    const renamed = renamedIn(file.source);
    const newName = (name: string): string => newNameOf(name, file.source) ?? name;
    const nameOf = (one: Node): string =>
      one.type === T.Identifier && renamed.has(one) ? newName(one.name) : file.source.getText(one);
    if (node.type === T.Property && node.shorthand) {
      return `${file.source.getText(node.key)}: ${file.print(node.value)}`;
    }
    if (node.type === T.ImportSpecifier) {
      return `${node.importKind === 'type' ? 'type ' : ''}${file.source.getText(node.imported)} as ${nameOf(node.local)}`;
    }
    if (node.type === T.ExportSpecifier) {
      return `${nameOf(node.local)} as ${file.source.getText(node.exported)}`;
    }
    if (node.type !== T.Identifier || !renamed.has(node)) return undefined;
    // The node includes its annotation, and the decorators of a parameter.
    return file
      .within(node)
      .replace(new RegExp(`(?<![\\w$])${node.name.replaceAll('$', '\\$')}(?![\\w$])`), newName(node.name));
  };

/** Gives the user's identifiers meaningless names. */
export const rename = renaming(meaningless);

/** The names of the functions and methods whose bodies are in a program. */
const helpersIn = oncePer((source: TSESLint.SourceCode): string[] =>
  [...renamedIn(source)].flatMap((node) => {
    const { parent } = node;
    const isHelper =
      (parent?.type === T.FunctionDeclaration && parent.id === node) ||
      (parent?.type === T.VariableDeclarator && parent.init?.type === T.ArrowFunctionExpression) ||
      parent?.type === T.MethodDefinition;
    return isHelper && node.type === T.Identifier ? node.name : [];
  }),
);

/** Gives those functions these names, as far as the program does not use them already. */
export const renameHelpersTo = (words: readonly string[]): Refactoring =>
  renaming(
    (name, source) => words.filter((word) => !source.text.includes(word))[helpersIn(source).indexOf(name)],
  );

/** Names from which src/analysis/name-guesses draws conclusions about unknown code. */
export const LOGGER_WORDS = [
  'reportError',
  'logError',
  'captureException',
  'logFailure',
  'trackError',
  'trace',
];
export const OTHER_WORDS = ['acquire', 'takeLock', 'unlock', 'asyncHandler', 'decode', 'findAll', 'withLock'];

const CLIENT_MEMBERS = [
  'seek',
  'committed',
  'fetchOffsets',
  'connect',
  'closed',
  'isConnected',
  'offsetsStore',
  'resolveOffset',
  'errors',
];

/** A function that uses all those names, and some of the clients' members, on an unrelated object. */
export const UNRELATED_PROPERTIES = `function operate(player) {
  ${[...LOGGER_WORDS, ...OTHER_WORDS, ...CLIENT_MEMBERS].map((name) => `if (player.${name}) player.${name}();`).join('\n')}
}`;
