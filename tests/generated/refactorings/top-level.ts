import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { Rewriter } from './rewriter.ts';

/** The body of a function as top-level code. Its parameters become unknown values of the same types. */
function inlined(fn: TSESTree.FunctionDeclaration, { source }: Rewriter): string {
  const parameters = fn.params.map(
    (one, index) => `let ${source.getText(one).replace(/^(\w+)\?/, '$1')} = input_${index};\n`,
  );
  const code = parameters.join('') + source.getText(fn.body).slice(1, -1);
  const scopes = source.scopeManager?.scopes ?? [];
  const namesIn = (node: TSESTree.Node): string[] =>
    scopes
      .filter(({ block }) => block === node)
      .flatMap(({ variables }) => variables.map(({ name }) => name));
  return namesIn(fn).some((name) => namesIn(source.ast).includes(name)) ? `{${code}}` : code;
}

/**
 * Moves the body of a function to the end of the top level, where it awaits. The function is the last
 * exported one that does not return, and that the program itself never uses. Undefined if there is none.
 */
export function movedToTopLevel(source: TSESLint.SourceCode): string | undefined {
  const file = new Rewriter(source, false, () => undefined);
  const fn = source.ast.body
    .flatMap((one) =>
      one.type === T.ExportNamedDeclaration && one.declaration?.type === T.FunctionDeclaration
        ? one.declaration
        : [],
    )
    .findLast(
      (one) =>
        !one.generator &&
        file.hasOwn(one.body, T.AwaitExpression) &&
        !file.hasOwn(one.body, T.ReturnStatement, T.ThisExpression) &&
        one.params.every(({ type }) => type === T.Identifier || type === T.ObjectPattern) &&
        // JSDoc would no longer give the parameters their types.
        !source.getCommentsBefore(one.parent).some(({ value }) => value.includes('@param')) &&
        source.getDeclaredVariables(one)[0]?.references.length === 0,
    );
  if (!fn) return undefined;
  const [start, end] = fn.parent.range;
  return `${source.text.slice(0, start)}${source.text.slice(end)};\n${inlined(fn, file)}\n`;
}
