import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { lowerBinding } from './assignments.ts';
import { UNDEFINED, type Builder } from './builder.ts';
import { lowerCondition } from './conditions.ts';
import { lowerJump, lowerReturn, lowerTryCatch, lowerTryFinally } from './control.ts';
import {
  DEFAULT_EXPORT,
  hoistDeclarations,
  lowerEnum,
  lowerImportAlias,
  lowerNamespace,
  lowerVariables,
} from './declarations.ts';
import { isConstant, type Location, type Operand } from './instructions.ts';
import { lowerLoop } from './loops.ts';
import { boundNames, declarationOf, lexicalNames } from './names.ts';

function lowerIf(b: Builder, node: TSESTree.IfStatement): void {
  const [yes, done] = [b.newBlock(), b.newBlock()];
  const no = node.alternate ? b.newBlock() : done;
  lowerCondition(b, node.test, { yes, no, next: yes });
  lowerStatement(b, node.consequent);
  if (node.alternate) {
    b.end({ op: 'jump', target: done }, no);
    lowerStatement(b, node.alternate);
  }
  b.enter(done);
}

function lowerSwitch(b: Builder, node: TSESTree.SwitchStatement, labels: readonly string[]): void {
  const value = b.expression(node.discriminant);
  const cases = node.cases.map((clause) => ({ clause, block: b.newBlock() }));
  const done = b.newBlock();
  hoistDeclarations(
    b,
    node.cases.flatMap(({ consequent }) => consequent),
  );

  for (const { clause, block: yes } of cases) {
    const { test } = clause;
    if (!test) continue;
    const no = b.newBlock();
    b.statement(() => {
      // In `switch (true)`, each case is a condition.
      if (isConstant(value) && value.constant === true) {
        lowerCondition(b, test, { yes, no, next: no });
      } else {
        const matches = b.prim('case', [value, b.expression(test)], test);
        b.end({ op: 'branch', test: matches, yes, no, at: b.at(test) }, no);
      }
    });
  }

  const fallback = cases.find(({ clause }) => !clause.test)?.block;
  if (fallback) {
    b.end({ op: 'jump', target: fallback });
  } else {
    // The cases may cover every possible value. The engine's `unmatched` test decides whether a path skips
    // them all.
    const no = b.newBlock();
    const test = b.prim('unmatched', [value], node);
    b.end({ op: 'branch', test, yes: done, no, at: b.at(node.discriminant) }, no);
    b.end({ op: 'unreachable' });
  }

  b.enclosures.push({ kind: 'target', labels, isImplicit: true, breakTo: done });
  for (const { clause, block } of cases) {
    b.enter(block);
    lowerSequence(b, clause.consequent);
  }
  b.enclosures.pop();
  b.enter(done);
}

function lowerTry(b: Builder, { block, handler, finalizer }: TSESTree.TryStatement): void {
  const lowerClause = (body: TSESTree.BlockStatement): void => {
    const outer = b.outOfScope;
    b.outOfScope = block.body.flatMap(lexicalNames);
    lowerStatement(b, body);
    b.outOfScope = outer;
  };
  const lowerBody = (): void => {
    if (!handler) {
      lowerStatement(b, block);
      return;
    }
    lowerTryCatch(
      b,
      b.at(handler),
      () => {
        lowerStatement(b, block);
      },
      (exception) => {
        b.inScope(() => {
          for (const name of boundNames(handler.param)) b.declare(name);
          if (handler.param) lowerBinding(b, handler.param, exception);
          lowerClause(handler.body);
        });
      },
    );
  };
  if (finalizer) {
    lowerTryFinally(b, b.at(finalizer), lowerBody, () => {
      lowerClause(finalizer);
    });
  } else {
    lowerBody();
  }
}

function lowerStatement(b: Builder, statement: TSESTree.Node, labels: readonly string[] = []): void {
  const node = declarationOf(statement);
  switch (node.type) {
    case T.ExpressionStatement:
      b.discarded = node.expression.type === T.AwaitExpression ? node.expression.argument : node.expression;
      b.expression(node.expression, { tags: b.module.tagsOf(node) });
      break;
    case T.VariableDeclaration:
      lowerVariables(b, node, statement);
      break;
    case T.ClassDeclaration:
      b.write(node.id?.name ?? DEFAULT_EXPORT, b.expression(node), node);
      break;
    case T.TSImportEqualsDeclaration:
      lowerImportAlias(b, node);
      break;
    case T.TSEnumDeclaration:
      lowerEnum(b, node);
      break;
    case T.TSModuleDeclaration:
      lowerNamespace(b, node);
      break;
    case T.TSExportAssignment:
      b.store(b.read('module', node), { constant: 'exports' }, b.expression(node.expression), node);
      break;
    case T.BlockStatement:
      b.inScope(() => {
        lowerStatements(b, node.body);
      });
      break;
    case T.IfStatement:
      lowerIf(b, node);
      break;
    case T.SwitchStatement:
      b.inScope(() => {
        lowerSwitch(b, node, labels);
      });
      break;
    case T.TryStatement:
      lowerTry(b, node);
      break;
    case T.ForStatement:
    case T.ForInStatement:
    case T.ForOfStatement:
    case T.WhileStatement:
    case T.DoWhileStatement:
      b.inScope(() => {
        lowerLoop(b, node, labels);
      });
      break;
    case T.LabeledStatement: {
      const done = b.newBlock();
      b.enclosures.push({ kind: 'target', labels: [node.label.name], isImplicit: false, breakTo: done });
      lowerStatement(b, node.body, [...labels, node.label.name]);
      b.enclosures.pop();
      b.enter(done);
      break;
    }
    case T.BreakStatement:
    case T.ContinueStatement:
      lowerJump(b, node, node.type === T.ContinueStatement);
      break;
    case T.ReturnStatement:
      lowerReturn(
        b,
        node.argument ? b.typed(b.expression(node.argument), b.returnType, node) : UNDEFINED,
        b.at(node),
      );
      break;
    case T.ThrowStatement:
      b.thrown = node.argument;
      b.end({ op: 'throw', value: b.expression(node.argument), at: b.at(node) });
      break;
    case T.FunctionDeclaration:
      // `hoistDeclarations` has defined it.
      break;
    default:
      // What remains is the expression of `export default`, or has no effect.
      if (statement.type === T.ExportDefaultDeclaration) {
        b.write(DEFAULT_EXPORT, b.expression(node, { tags: b.module.tagsOf(statement) }), node);
      }
  }
}

/** Calls the dispose method of a resource that `using` has declared. */
function lowerDisposal(b: Builder, node: TSESTree.VariableDeclaration): void {
  const isAwaited = node.kind === 'await using';
  const at = b.at(node);
  for (const name of lexicalNames(node).reverse()) {
    const callee = { constant: isAwaited ? 'Symbol.asyncDispose' : 'Symbol.dispose' };
    const from = b.call(callee, at, {
      isMethod: true,
      receiver: b.read(name, node),
      isAwaited,
      isOptional: true,
    });
    if (isAwaited) b.value({ op: 'await', from, at });
  }
}

/** A failed disposal throws a SuppressedError, which holds both errors. A list of them stands for it. */
function throwSuppressed(b: Builder, errors: readonly Operand[], at: Location): void {
  const items = errors.map((value) => ({ value, isSpread: false, at }));
  b.end({ op: 'throw', value: b.value({ op: 'list', items, at }), at });
}

/** The statements after a `using` declaration run as in `try { rest } finally { dispose }`. */
function lowerUsing(b: Builder, node: TSESTree.VariableDeclaration, rest: readonly TSESTree.Node[]): void {
  const at = b.at(node);
  const lowerRest = (): void => {
    lowerSequence(b, rest);
  };
  const dispose = (): void => {
    lowerDisposal(b, node);
  };
  lowerTryFinally(b, at, lowerRest, (pending) => {
    lowerTryCatch(b, at, dispose, (error) => {
      throwSuppressed(b, [error, pending], at);
    });
  });
}

function lowerSequence(b: Builder, statements: readonly TSESTree.Node[]): void {
  for (const [index, node] of statements.entries()) {
    b.statement(() => {
      lowerStatement(b, node);
    });
    if (node.type === T.VariableDeclaration && node.kind.endsWith('using')) {
      lowerUsing(b, node, statements.slice(index + 1));
      return;
    }
  }
}

/** Lowers the statements of a block into the current scope. */
export function lowerStatements(b: Builder, statements: readonly TSESTree.Node[]): void {
  hoistDeclarations(b, statements);
  lowerSequence(b, statements);
}
