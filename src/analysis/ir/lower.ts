/* Lowers a syntax tree into the IR. This folder is the only part of the analysis that reads syntax. */
import type { TSESTree } from '@typescript-eslint/utils';
import { CHECKS_INVARIANTS } from '../../support/invariant.ts';
import { scriptStatements } from '../../support/syntax/script-statements.ts';
import type { ModuleContext, ModuleTables } from './builder.ts';
import { lowerExpression } from './expressions.ts';
import { beginFunction, hoistVariables } from './functions.ts';
import type { IrModule, Location } from './instructions.ts';
import { assertValidModule } from './invariants.ts';
import { typeTagsOf, type TypeTag } from './jsdoc.ts';
import { lowerStatements } from './statements.ts';
import type { TypeExpression } from './type-expression.ts';

export interface ModuleSource {
  readonly file: string;
  readonly text: string;
  readonly ast: TSESTree.Program;
  /** Asks the type checker for the type of a member expression's object, or of an object pattern. */
  readonly checkedTypeOf?: ((node: TSESTree.Node) => TypeExpression | undefined) | undefined;
  /** Receives the node of each location. */
  readonly nodes?: Map<Location, TSESTree.Node>;
}

const NO_TAGS: readonly TypeTag[] = [];

/** The type tags of the JSDoc comments, by the offset of the code that follows each. */
function tagsByOffset(text: string): Map<number, readonly TypeTag[]> {
  const tags = new Map<number, readonly TypeTag[]>();
  for (const { 0: comment, index } of text.matchAll(/\/\*\*[^]*?\*\/\s*/g)) {
    tags.set(index + comment.length, typeTagsOf(comment));
  }
  return tags;
}

export function lowerModule({ file, text, ast, checkedTypeOf, nodes }: ModuleSource): IrModule {
  const tags = tagsByOffset(text);
  const locations = new Map<TSESTree.Node, Location>();
  const tables: ModuleTables = {
    functions: [],
    imports: new Map(),
    exports: new Map(),
    reexports: [],
    types: new Map(),
    propertyWriters: new Map(),
    privateFields: new Set(),
    aliases: new Map(),
  };
  const context: ModuleContext = {
    targets: [],
    ...tables,
    locate(node) {
      let location = locations.get(node);
      if (!location) {
        const { line, column } = node.loc.start;
        location = { file, start: node.range[0], end: node.range[1], line, column };
        locations.set(node, location);
        nodes?.set(location, node);
      }
      return location;
    },
    tagsOf: (node) => tags.get(node.range[0]) ?? NO_TAGS,
    checkedTypeOf: checkedTypeOf ?? (() => undefined),
    lowerExpression,
    lowerStatements,
  };
  for (const { tag, name, type } of [...tags.values()].flat()) {
    if (tag === 'typedef' && name !== undefined) context.types.set(name, type);
  }

  const at = context.locate(ast);
  const b = beginFunction(context, undefined, { name: undefined, kind: 'module', at });
  // Every file gets the `exports` and `module` of CommonJS.
  const exports = b.record([], at);
  const module = b.record([['exports', exports]], at);
  for (const [name, value] of Object.entries({ exports, module })) {
    b.emit({ op: 'write', variable: b.declare(name), from: value, at });
  }
  const statements = scriptStatements(ast);
  hoistVariables(b, statements, ast);
  lowerStatements(b, statements);
  b.end({ op: 'return', value: module, at });

  // Exports and `typeof` types read top-level variables after the top level has run.
  for (const variable of b.scope.variables.values()) variable.isCaptured = true;
  const lowered: IrModule = {
    file,
    main: b.fn,
    variables: b.scope.variables,
    locations: [...locations.values()],
    ...tables,
  };
  if (CHECKS_INVARIANTS) assertValidModule(lowered);
  return lowered;
}
