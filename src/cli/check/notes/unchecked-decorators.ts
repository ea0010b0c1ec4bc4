/*
 * Names the decorators from packages on methods that send. The analysis runs such a method once, but
 * `@Retryable()` may repeat it.
 */
import { isNonBlockingMiddleware } from '../../../analysis/models/frameworks.ts';
import { resolveSpecifier } from '../../../analysis/project/resolution/resolver.ts';
import type { Analysis } from '../../../analysis/result.ts';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../../../support/syntax/estree.ts';
import { importedFrom } from '../../../support/syntax/imported-from.ts';
import { spelledName } from '../../../analysis/results/notes/kafka-lookalikes.ts';
import type { RunFile } from '../run-file.ts';
import { UNCHECKED, type Note } from '../result.ts';
import { unknownDecorator } from '../../../analysis/results/notes/unchecked-causes.ts';

const RETRYING = /retr[yi]|back-?off|resilien/i;
/** The names with which frameworks declare a route or a resolver, or trace a call. */
const DECLARING = /^(?:http)?(?:get|post|put|patch|delete|route|query|mutation)$|^(?:with)?span$|^traced?$/i;

type Member = TSESTree.MethodDefinition | TSESTree.PropertyDefinition | TSESTree.AccessorProperty;

const isMember = (node: TSESTree.Node): node is Member =>
  node.type === T.MethodDefinition || node.type === T.PropertyDefinition || node.type === T.AccessorProperty;

/** ESLint's own parser leaves the property out. */
const decoratorsOf = (node: { readonly decorators?: TSESTree.Decorator[] }): TSESTree.Decorator[] =>
  node.decorators ?? [];

/**
 * Whether a decorator only declares something to a framework, and so does not repeat the method. A package
 * that also decorates the class is taken for a framework.
 */
function isDeclaration(source: Source, member: Member, name: string, specifier: string): boolean {
  if (RETRYING.test(`${specifier} ${name}`)) return false;
  return (
    DECLARING.test(name) ||
    // The function takes a name such as `tsoa:Get`. The export is left empty, to ask about the package.
    isNonBlockingMiddleware(`${specifier}:`) ||
    decoratorsOf(member.parent.parent).some(
      ({ expression }) => importedFrom(source, expression) === specifier,
    )
  );
}

export function decoratorNotes(place: RunFile, source: Source, { sources }: Analysis): Note[] {
  const sends = sources.filter(({ operation }) => operation === 'send');
  const members = new Set(sends.flatMap(({ node }) => source.getAncestors(node).filter(isMember)));
  return [...members].flatMap((member) =>
    decoratorsOf(member).flatMap(({ expression, loc }) => {
      const name = spelledName(expression);
      const specifier = importedFrom(source, expression);
      if (specifier === undefined || isDeclaration(source, member, name, specifier)) return [];
      if (resolveSpecifier(specifier, place.file, place.root).kind !== 'package') return [];
      return {
        kind: UNCHECKED,
        file: place.name,
        line: loc.start.line,
        ...unknownDecorator(name, specifier),
      };
    }),
  );
}
