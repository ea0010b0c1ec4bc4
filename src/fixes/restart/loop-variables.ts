/*
 * Evaluates expressions such as `++attempt > MAX_ATTEMPTS` or `!isSent` for failing-loop.ts. It knows the
 * counters and flags of a retry loop, and constants. Any other value is unknown.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isAbsentValue, isLoop } from '../../support/syntax/node-kinds.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { variableOf, type ScopeVariable } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext } from '../candidate.ts';
import { initialValueOf } from '../repairs/attempt-count.ts';
import type { RetryLoop } from '../repairs/retry-loop.ts';

/** `'absent'` is null or undefined, and `'error'` is the caught error. */
type Value = number | boolean | 'absent' | 'error' | 'unknown';

export type LoopValues = ReadonlyMap<ScopeVariable, Value>;

interface Result {
  readonly value: Value;
  /** The variables after the evaluation. */
  readonly values: LoopValues;
}

const OPERATORS: Readonly<Record<string, (a: number, b: number) => Value>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '==': (a, b) => a === b,
  '===': (a, b) => a === b,
  '!=': (a, b) => a !== b,
  '!==': (a, b) => a !== b,
};

/** The result of a binary operator. Of values other than numbers, only the equality can be known. */
function applied(operator: string, a: Value, b: Value): Value {
  if (typeof a === 'number' && typeof b === 'number') return OPERATORS[operator]?.(a, b) ?? 'unknown';
  const isComparable = a !== 'unknown' && b !== 'unknown' && typeof a === typeof b;
  if (!isComparable || !/^[=!]=/.test(operator)) return 'unknown';

  // `null === undefined` is false, and two errors may differ.
  const isStrict = operator === '===' || operator === '!==';
  const isUndecided = a === b && (a === 'error' || (a === 'absent' && isStrict));
  if (isUndecided) return 'unknown';
  return operator.startsWith('=') ? a === b : a !== b;
}

/** Whether a value may be truthy, or with `truth` false, falsy. */
const mayBe = (truth: boolean, value: Value): boolean =>
  value === 'unknown' || (value !== 'absent' && Boolean(value)) === truth;

export class LoopVariables {
  /** The values with which the loop starts. Only these variables are tracked. */
  readonly initial = new Map<ScopeVariable, Value>();

  readonly context: FixContext;
  readonly retry: RetryLoop;

  constructor(context: FixContext, retry: RetryLoop) {
    this.context = context;
    this.retry = retry;
    for (const node of nodesIn(context.sourceCode, retry.loop)) {
      const variable = variableOf(context.sourceCode, node);
      const declarator = variable?.defs[0]?.node;
      if (variable && declarator?.type === T.VariableDeclarator && this.#isTrackable(variable, declarator)) {
        // A variable of the body gets its value when an iteration declares it. For any other, evaluate its
        // `let attempt = 0` now. `evaluate` assigns only the variables in the map, hence the placeholder.
        const isBeforeBody = !contains(retry.loop.body, declarator);
        const [first] = isBeforeBody ? this.evaluate(declarator, new Map([[variable, 'unknown']])) : [];
        this.initial.set(variable, first?.values.get(variable) ?? 'unknown');
      }
    }
  }

  /** Whether a variable is new each time that the loop starts, and nothing but the loop assigns it. */
  #isTrackable({ references }: ScopeVariable, declarator: TSESTree.VariableDeclarator): boolean {
    const { loop } = this.retry;
    const fn = enclosingFunction(loop);
    const outerLoops = this.context.sourceCode.getAncestors(loop).filter(isLoop);
    const writes = references.filter((use) => use.isWrite() && !use.init).map(({ identifier }) => identifier);
    // `for (const delay of delays)`
    const isElement = 'left' in (declarator.parent.parent as object);
    return (
      declarator.id.type === T.Identifier &&
      !isElement &&
      enclosingFunction(declarator) === fn &&
      outerLoops.every((outer) => contains(outer.body, declarator)) &&
      writes.every((name) => contains(loop, name) && enclosingFunction(name) === fn)
    );
  }

  areWrittenIn(code: TSESTree.Node): boolean {
    return this.#writtenIn(code).length > 0;
  }

  #writtenIn(code: TSESTree.Node): ScopeVariable[] {
    return [...this.initial.keys()].filter(({ references }) =>
      references.some((use) => use.isWrite() && contains(code, use.identifier)),
    );
  }

  /** The variables after a test, on each path on which it has the given outcome. */
  assuming(test: TSESTree.Node, truth: boolean, values: LoopValues): LoopValues[] {
    return this.evaluate(test, values).flatMap((result) => (mayBe(truth, result.value) ? result.values : []));
  }

  /** There are several results if an unknown operand of `&&` or `||` decides what is evaluated. */
  evaluate(expression: TSESTree.Node, values: LoopValues): Result[] {
    const node = unwrapped(expression);
    switch (node.type) {
      case T.VariableDeclarator:
        if (!node.init) return [this.#assigned(node.id, { value: 'absent', values })];
        return this.evaluate(node.init, values).map((result) => this.#assigned(node.id, result));
      case T.AssignmentExpression:
        return this.#assignment(node, values);
      case T.UpdateExpression: {
        const old = this.#read(node.argument, values);
        const result = this.#assigned(node.argument, {
          value: applied(node.operator.charAt(0), old, 1),
          values,
        });
        return [node.prefix ? result : { ...result, value: old }];
      }
      case T.BinaryExpression:
        return this.evaluate(node.left, values).flatMap((left) =>
          this.evaluate(node.right, left.values).map((right) => ({
            ...right,
            value: applied(node.operator, left.value, right.value),
          })),
        );
      case T.LogicalExpression:
        return node.operator === '??' ? [this.#other(node, values)] : this.#logical(node, values);
      case T.UnaryExpression:
        if (node.operator !== '!') return [this.#other(node, values)];
        return this.evaluate(node.argument, values).map((result) => ({
          ...result,
          value: result.value === 'unknown' ? 'unknown' : mayBe(false, result.value),
        }));
      case T.SequenceExpression:
        return node.expressions.reduce<Result[]>(
          (results, part) => results.flatMap((result) => this.evaluate(part, result.values)),
          [{ value: 'unknown', values }],
        );
      default:
        return [this.#other(node, values)];
    }
  }

  #assignment({ left, operator, right }: TSESTree.AssignmentExpression, values: LoopValues): Result[] {
    return this.evaluate(right, values).map((result) => {
      const value =
        operator === '='
          ? result.value
          : applied(operator.slice(0, -1), this.#read(left, values), result.value);
      return this.#assigned(left, { ...result, value });
    });
  }

  #logical({ left, operator, right }: TSESTree.LogicalExpression, values: LoopValues): Result[] {
    // The right operand is skipped if the left one is true before `||`, or false before `&&`.
    const deciding = operator === '||';
    const results: Result[] = [];
    for (const { value, values: after } of this.evaluate(left, values)) {
      if (mayBe(deciding, value)) {
        results.push({ value: value === 'unknown' ? deciding : value, values: after });
      }
      if (mayBe(!deciding, value)) results.push(...this.evaluate(right, after));
    }
    return results;
  }

  /** Any other expression. A counter that it assigns, as `sleep(++attempt)` does, becomes unknown. */
  #other(node: TSESTree.Node, values: LoopValues): Result {
    const forgotten = this.#writtenIn(node).map((variable) => [variable, 'unknown'] as const);
    return { value: this.#read(node, values), values: new Map([...values, ...forgotten]) };
  }

  #assigned(target: TSESTree.Node, { value, values }: Result): Result {
    const variable = variableOf(this.context.sourceCode, unwrapped(target));
    const isTracked = variable && values.has(variable);
    // Another target may still write a counter, as `[attempt] = state` and `delays[attempt++] = 0` do.
    return {
      value,
      values: isTracked ? new Map(values).set(variable, value) : this.#other(target, values).values,
    };
  }

  #read(node: TSESTree.Node, values: LoopValues): Value {
    if (isAbsentValue(node)) return 'absent';
    const variable = variableOf(this.context.sourceCode, node);
    const tracked = variable && values.get(variable);
    if (tracked !== undefined) return tracked;
    if (variable?.defs[0]?.name === this.retry.handler.param) return 'error';

    // What remains can be known only if it is a constant, such as `MAX_ATTEMPTS`.
    if (variable?.references.some((use) => use.isWrite() && !use.init)) return 'unknown';
    return initialValueOf(this.context, this.retry.loop, node) ?? 'unknown';
  }
}
