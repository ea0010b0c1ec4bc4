/*
 * Runs a retry loop with its actual counters, as if every send failed. That shows whether the attempts have a
 * constant limit and end in a throw, where reading the tests would miss an off-by-one:
 *
 *   for (let attempt = 0; attempt < 3; attempt++) {
 *     try { await producer.send(record); break; } catch (error) { if (attempt === 3) throw error; }
 *   }
 *
 * This loop runs out without throwing, so after a restart the commit would have no record.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isJump, isProcessExit } from '../../support/syntax/exits.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { isRejection } from '../../support/syntax/variables.ts';
import { operationsIn } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { siblingsAfter } from '../editing/statements.ts';
import { lengthOf } from '../repairs/attempt-count.ts';
import type { RetryLoop } from '../repairs/retry-loop.ts';
import { LoopVariables, type LoopValues } from './loop-variables.ts';

/** A loop that needs more iterations or paths than these gets no restart. */
const MAX_ATTEMPTS = 1000;
const MAX_PATHS = 100;
/** The syntax around the send in `const result = (await producer.send(record)) as Metadata;` and the like. */
const UNCONDITIONAL = [
  T.AwaitExpression,
  T.TSAsExpression,
  T.ExpressionStatement,
  T.ReturnStatement,
  T.VariableDeclaration,
  T.VariableDeclarator,
];

/** One way in which some statements complete. A path that throws is dropped. */
interface Path {
  readonly values: LoopValues;
  /** The `break`, `continue` or `return` that has ended it, or a statement that is not understood. */
  readonly exit?: TSESTree.Node | undefined;
  /** The send has failed in this iteration. */
  readonly hasFailed?: boolean;
}

class FailingLoop {
  readonly #variables: LoopVariables;

  readonly context: FixContext;
  readonly retry: RetryLoop;

  constructor(context: FixContext, retry: RetryLoop) {
    this.context = context;
    this.retry = retry;
    this.#variables = new LoopVariables(context, retry);
  }

  /** The places from which a failure starts another attempt. Undefined unless all paths throw in the end. */
  restartPoints(): TSESTree.Node[] | undefined {
    const { loop, handler, afterFailure } = this.retry;
    // The restart goes at the end of the `catch`, or after a back-off that follows the `try` in the loop.
    const lastBlock = afterFailure.length > 0 ? loop.body : handler.body;
    const update = 'update' in loop ? loop.update : null;
    const points = new Set<TSESTree.Node>();

    const start = [{ values: this.#variables.initial }];
    let paths = loop.type === T.DoWhileStatement ? start : this.#entering(start, 0);
    for (let iterations = 1; paths?.length; iterations++) {
      if (iterations > MAX_ATTEMPTS || paths.length > MAX_PATHS) return undefined;
      const repeating = this.#iterate(paths);
      if (!repeating) return undefined;

      for (const { exit } of repeating) points.add(exit ?? lastBlock);
      paths = this.#entering(this.#evaluating(update, repeating), iterations);
    }
    return paths && points.size > 0 ? [...points] : undefined;
  }

  /** Runs the body once, and returns the paths that go on. Undefined if a path rules out a restart. */
  #iterate(paths: readonly Path[]): Path[] | undefined {
    const ends = this.#run([this.retry.loop.body], paths);
    const repeating = ends.filter(({ exit }) => !exit || this.#jumps(exit, T.ContinueStatement));
    const leaving = ends.filter((path) => !repeating.includes(path));

    // No send has succeeded, so a path may leave only by a `break` that leads to a `throw`.
    const allBreak = leaving.every(({ exit }) => exit && this.#jumps(exit, T.BreakStatement));
    if (!allBreak || !this.#throwAfterLoop(leaving)) return undefined;
    // A restart belongs only after a failed send, not after `if (isPaused) continue;` before the send.
    return repeating.every((path) => path.hasFailed) ? repeating : undefined;
  }

  /**
   * The paths that start another iteration. Undefined if only some do: the loop's condition then depends on
   * the error or on a deadline.
   */
  #entering(paths: readonly Path[], iterations: number): Path[] | undefined {
    const { loop } = this.retry;
    let [staying, leaving] = this.#split('test' in loop ? loop.test : null, paths);
    // `for (const delay of [100, 200])` ends with its list.
    if ('right' in loop) {
      const length = lengthOf(this.context.sourceCode, loop.right);
      if (length === undefined) return undefined;
      if (iterations >= length) [staying, leaving] = [[], staying];
    }
    if (staying.length > 0 && leaving.length > 0) return undefined;
    if (!this.#throwAfterLoop(leaving)) return undefined;

    // Paths with the same values count as one.
    const byValues = new Map(staying.map(({ values }) => [String([...values.values()]), { values }]));
    return [...byValues.values()];
  }

  /** Whether all of some paths that have left the loop throw before they reach the commit. */
  #throwAfterLoop(paths: readonly Path[]): boolean {
    const { loop } = this.retry;
    const following = siblingsAfter(loop.parent.type === T.LabeledStatement ? loop.parent : loop);
    const commit = following.findIndex((statement) =>
      operationsIn(this.context, statement).includes('commit'),
    );
    const resumed = paths.map(({ values }) => ({ values }));
    return this.#run(commit < 0 ? following : following.slice(0, commit), resumed).length === 0;
  }

  /** Whether a statement is a `break` or a `continue` of the retry loop. */
  #jumps(exit: TSESTree.Node, type: TSESTree.Node['type']): boolean {
    const { parent } = this.retry.loop;
    if (!isJump(exit) || exit.type !== type) return false;
    return !exit.label || (parent.type === T.LabeledStatement && parent.label.name === exit.label.name);
  }

  #run(statements: readonly TSESTree.Node[], start: readonly Path[]): Path[] {
    let paths = [...start];
    for (const statement of statements) {
      if (paths.length > MAX_PATHS) return paths.map((path) => ({ ...path, exit: statement }));
      paths = paths.flatMap((path) => (path.exit ? path : this.#step(statement, path)));
    }
    return paths;
  }

  #step(node: TSESTree.Node, path: Path): Path[] {
    switch (node.type) {
      case T.BlockStatement:
        return this.#run(node.body, [path]);
      case T.ThrowStatement:
        return [];
      case T.ReturnStatement:
        return isRejection(this.context.sourceCode, node.argument) ? [] : [{ ...path, exit: node }];
      case T.ExpressionStatement:
        return isProcessExit(node.expression) ? [] : this.#evaluating(node.expression, [path]);
      case T.VariableDeclaration:
        return node.declarations.reduce((paths, declarator) => this.#evaluating(declarator, paths), [path]);
      case T.IfStatement: {
        const [passing, failing] = this.#split(node.test, [path]);
        return [
          ...this.#run([node.consequent], passing),
          ...this.#run(node.alternate ? [node.alternate] : [], failing),
        ];
      }
      case T.SwitchStatement:
        return this.#switch(node, path);
      case T.TryStatement:
        return node.handler === this.retry.handler ? this.#attempt(path) : this.#skip(node, path);
      default:
        return this.#skip(node, path);
    }
  }

  /** A statement that neither leaves nor counts has no effect on the loop. Any other ends the path. */
  #skip(node: TSESTree.Node, path: Path): Path[] {
    const matters = exitsOf([node]).length > 0 || this.#variables.areWrittenIn(node);
    return [matters ? { ...path, exit: node } : path];
  }

  /** Runs a `switch`, assuming that any case may be taken. */
  #switch({ discriminant, cases }: TSESTree.SwitchStatement, path: Path): Path[] {
    const start = this.#evaluating(discriminant, [path]);
    // Each case falls through into the later ones. Without a `default`, a path may also skip them all.
    const bodies = cases.map((_, first) => cases.slice(first).flatMap(({ consequent }) => consequent));
    if (cases.every(({ test }) => test)) bodies.push([]);

    // A `break` without a label ends only the `switch`.
    return bodies
      .flatMap((body) => this.#run(body, start))
      .map((end) =>
        end.exit?.type === T.BreakStatement && !end.exit.label ? { ...end, exit: undefined } : end,
      );
  }

  /** Runs the `try` block up to the send, and then the handler and the `finally`. */
  #attempt(path: Path): Path[] {
    const { block, finalizer } = this.retry.handler.parent;
    const before = block.body.filter(({ range }) => range[1] <= this.context.finding.call.range[0]);
    const failed = this.#run(before, [path]).map((end) => ({ ...end, hasFailed: !end.exit }));
    const handled = this.#run([this.retry.handler.body], failed);
    if (!finalizer) return handled;

    if (exitsOf([finalizer]).length > 0) return [{ ...path, exit: finalizer }];
    // After the `finally`, a path leaves as its handler did.
    return handled.flatMap(({ exit, ...rest }) =>
      this.#step(finalizer, rest).map((end) => ({ exit, ...end })),
    );
  }

  #evaluating(expression: TSESTree.Node | null, paths: readonly Path[]): Path[] {
    return paths.flatMap((path) =>
      expression
        ? this.#variables.evaluate(expression, path.values).map(({ values }) => ({ ...path, values }))
        : path,
    );
  }

  /** The paths on which a test is true, and those on which it is false. A missing test is true. */
  #split(test: TSESTree.Node | null, paths: readonly Path[]): [Path[], Path[]] {
    if (!test) return [[...paths], []];
    const where = (truth: boolean): Path[] =>
      paths.flatMap((path) =>
        this.#variables.assuming(test, truth, path.values).map((values) => ({ ...path, values })),
      );
    return [where(true), where(false)];
  }
}

/**
 * The places from which a failure goes on to the next attempt: a `continue`, or a block whose end does.
 * Undefined unless every path from there reaches the send or throws, and the last attempt throws.
 */
export function restartPointsOf(context: FixContext, retry: RetryLoop): TSESTree.Node[] | undefined {
  const { block } = retry.handler.parent;
  // The next attempt must not skip the send, as `signal.aborted ? null : await producer.send(record)` can.
  const alwaysSends = context.sourceCode
    .getAncestors(context.finding.call)
    .filter((node) => node !== block && contains(block, node))
    .every((node) => hasType(node, UNCONDITIONAL) || ('operator' in node && node.operator === '='));
  if (!alwaysSends || enclosingFunction(block) !== enclosingFunction(retry.loop)) return undefined;

  // The restart ends the `catch`, so an `if (…) break;` after the `try` could still skip the next attempt.
  const isRestShared = retry.afterFailure.length === 0 && !alwaysLeaves(retry.handler.body);
  if (isRestShared && exitsOf(siblingsAfter(block.parent)).length > 0) return undefined;

  return new FailingLoop(context, retry).restartPoints();
}
