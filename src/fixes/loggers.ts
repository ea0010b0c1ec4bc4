/*
 * Tells known loggers from calls that only have a logger's name. `auditLog.append(batch)` may store the
 * batch, so the command line applies no fix that relies on such a name.
 */
import { isLoggingLibrary } from '../analysis/models/loggers.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../support/syntax/estree.ts';
import { importedFrom } from '../support/syntax/imported-from.ts';
import { lastNameOf } from '../support/syntax/static-name.ts';
import { unwrapped } from '../support/syntax/unwrapped.ts';
import { variableOf } from '../support/syntax/variables.ts';
import { definitionOf, parsedFiles, type Code } from './calls.ts';
import type { FixContext } from './candidate.ts';
import { classFieldOf } from './editing/fields.ts';

/** How many members, calls and declarations are followed from a callee to its package. */
const MAX_DEPTH = 12;

/** Whether a fix may assume that a callee which looks like a logger or a metric is one. */
export function isTrustedLogger(context: FixContext, callee: TSESTree.Node): boolean {
  const { analysis, sourceCode: source } = context;
  const callees = analysis.calleesAt(callee.parent ?? callee);
  const isKnown = callees.length > 0 && callees.every((target) => target.kind === 'logger' && target.isKnown);
  if (isKnown) return true;

  // The analysis does not run dead branches, and loads an imported logger only after a failure.
  return (
    analysis.isDeclaredLogger(pathOf(callee)) ||
    isFromLoggingPackage(context, { source, node: callee }) ||
    context.mayGuess()
  );
}

/** `['this', 'logger', 'warn']` for `this.logger.warn`. */
function pathOf(callee: TSESTree.Node): string[] {
  const node = unwrapped(callee);
  const name = node.type === T.ThisExpression ? 'this' : (lastNameOf(node) ?? '');
  return node.type === T.MemberExpression ? [...pathOf(node.object), name] : [name];
}

function isFromLoggingPackage(context: FixContext, code: Code, depth = 0): boolean {
  const { source, node } = definitionOf(context, code);
  const specifier = importedFrom(source, node);
  if (specifier !== undefined && isLoggingLibrary(`${specifier}:${lastNameOf(node) ?? ''}`)) return true;
  const origin = originOf(node);
  const next = defaultExportOf(context, { source, node }) ?? (origin && { source, node: origin });
  return next !== undefined && depth < MAX_DEPTH && isFromLoggingPackage(context, next, depth + 1);
}

/** The type or the initialiser of a field, the object of another member, or the callee of a call. */
function originOf(node: TSESTree.Node): TSESTree.Node | undefined {
  const field = classFieldOf(node);
  if (field?.type === T.PropertyDefinition || field?.type === T.Identifier) {
    const type = field.typeAnnotation?.typeAnnotation;
    if (type?.type === T.TSTypeReference) return type.typeName;
    return field.type === T.PropertyDefinition ? (field.value ?? undefined) : undefined;
  }
  if (node.type === T.TSQualifiedName) return node.left;
  if (node.type === T.MemberExpression) return node.object;
  return 'callee' in node ? node.callee : undefined;
}

/** The value of a default import or of a `require()` in the linted file. */
function defaultExportOf({ analysis, sourceCode, parse }: FixContext, code: Code): Code | undefined {
  if (code.source !== sourceCode) return undefined;
  const isDefault = variableOf(sourceCode, code.node)?.defs[0]?.node.type === T.ImportDefaultSpecifier;
  const isRequired = code.node.type === T.CallExpression && lastNameOf(code.node.callee) === 'require';
  const specifier = (isDefault || isRequired) && importedFrom(sourceCode, code.node);
  const file = specifier && analysis.fileOf(specifier);
  const source = file ? parsedFiles(analysis, parse)(file) : undefined;
  const exported = source?.ast.body.flatMap((statement): Code[] => {
    if (statement.type === T.ExportDefaultDeclaration) return [{ source, node: statement.declaration }];
    const node = statement.type === T.ExpressionStatement ? statement.expression : statement;
    return node.type === T.AssignmentExpression && source.getText(node.left) === 'module.exports'
      ? [{ source, node: node.right }]
      : [];
  });
  return exported?.at(-1);
}
