import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { someNode, type Bindings } from '../model/bindings.js';
import { mirrored, readsCount, stepAt } from '../model/counters.js';
import type { FileIndex } from '../model/file-index.js';
import { endNames } from '../model/relevance.js';
import { isSetting } from '../model/sinks.js';
import { unwrapped, isFunction, spelledPath } from '../model/syntax.js';
import { textOf, type Value } from '../model/value.js';
import type { Variable } from './interpreter.js';
import type { State } from './state.js';

/** What can be asked: whether something is truthy (a variable, a field, a comparison, what a call says), or which constant it equals. */
interface Asked {
  readonly of: TSESTree.Node;
  readonly isCompared: boolean;
}

/** A condition that asks whether there is anything, `x.length > 0`, or nothing, `x.size === 0`. */
interface CountTest {
  /** The count, which is asked for its truth. */
  readonly of: TSESTree.Node;
  readonly isForNone: boolean;
}

/** What a comparison of a count, or of a constant that keeps one, with 0 or 1 asks; undefined for any other. */
export function countTest(node: TSESTree.Node, bindings: Bindings): CountTest | undefined {
  if (node.type !== T.BinaryExpression) return undefined;
  const isLeft = node.left.type === T.Literal;
  const [of, limit] = isLeft ? [node.right, node.left] : [node.left, node.right];
  const operator = isLeft ? mirrored(node.operator) : node.operator;
  if (limit.type !== T.Literal || !readsCount(bindings, of)) return undefined;
  const test = `${operator.replace(/^([!=]=)=$/, '$1')}${String(limit.value)}`;
  if (test === '>0' || test === '>=1' || test === '!=0') return { of, isForNone: false };
  return test === '==0' || test === '<1' || test === '<=0' ? { of, isForNone: true } : undefined;
}

/** `x == null`, `x === undefined`, `null !== x` and the like. */
export function emptinessTest(node: TSESTree.Node): { of: TSESTree.Node; negated: boolean } | undefined {
  if (node.type !== T.BinaryExpression || !/^[!=]==?$/.test(node.operator)) return undefined;
  const isEmpty = (n: TSESTree.Node): boolean =>
    (n.type === T.Literal && n.value === null && !('regex' in n)) ||
    (n.type === T.Identifier && n.name === 'undefined');
  const of = isEmpty(node.right) ? node.left : isEmpty(node.left) ? node.right : undefined;
  return of ? { of, negated: node.operator.startsWith('!') } : undefined;
}

/** What a condition, or the case of a switch, asks; undefined where it is more than one thing's truth or equality. */
export function askedBy(node: TSESTree.Node, bindings: Bindings): Asked | undefined {
  const at = unwrapped(node);
  switch (at.type) {
    case T.Identifier:
    case T.MemberExpression:
      return { of: at, isCompared: false };
    case T.BinaryExpression: {
      const plain = countTest(at, bindings) ?? emptinessTest(at);
      if (plain) return { of: plain.of, isCompared: false };
      const [constant, other] = at.left.type === T.Literal ? [at.left, at.right] : [at.right, at.left];
      return (
        (constant.type === T.Literal && /^[!=]==?$/.test(at.operator) ? comparedIn(other) : undefined) ?? {
          of: at,
          isCompared: false,
        }
      );
    }
    // What is asked without being told of what may say something else each time, unless it is a setting.
    case T.CallExpression:
      return at.arguments.length > 0 || isSetting(spelledPath(at.callee).at(-1) ?? '')
        ? { of: at, isCompared: false }
        : undefined;
    case T.SwitchCase:
      return at.test?.type === T.Literal ? comparedIn(at.parent.discriminant) : undefined;
    default:
      return undefined;
  }
}

function comparedIn(node: TSESTree.Node): Asked | undefined {
  const at = unwrapped(node);
  return at.type === T.Identifier || at.type === T.MemberExpression
    ? { of: at, isCompared: true }
    : undefined;
}

/** What the parts of a condition ask. */
function allAskedBy(condition: TSESTree.Node, bindings: Bindings): Asked[] {
  const at = unwrapped(condition);
  if (at.type === T.UnaryExpression) return allAskedBy(at.argument, bindings);
  if (at.type === T.LogicalExpression)
    return [...allAskedBy(at.left, bindings), ...allAskedBy(at.right, bindings)];
  const asked = askedBy(at, bindings);
  return asked ? [asked] : [];
}

/** Whether a condition is the next one of a chain: `else if`. */
const isNextInChain = ({ parent }: TSESTree.Node): boolean =>
  parent?.type === T.IfStatement &&
  parent.parent.type === T.IfStatement &&
  parent.parent.alternate === parent;

/** The condition of the nearest `if` around a node in its function, if there is one. */
function guardOf(node: TSESTree.Node): TSESTree.Node[] {
  for (let at = node.parent; at && !isFunction(at); at = at.parent)
    if (at.type === T.IfStatement) return [at.test];
  return [];
}

/** How often the conditions of a file ask the same. */
export class AskedConditions {
  #counts: ReadonlyMap<string, number> | undefined;
  #guards: ReadonlySet<TSESTree.Node> | undefined;
  readonly #again = new Map<TSESTree.Node, boolean>();

  constructor(
    private readonly sourceCode: Readonly<TSESLint.SourceCode>,
    private readonly bindings: Bindings,
    private readonly index: FileIndex,
  ) {}

  /** Whether what a condition asks may be asked by another one, too, of variables that do not change. */
  isAskedAgain(node: TSESTree.Node): boolean {
    let again = this.#again.get(node);
    if (again === undefined) {
      const asked = this.#explained(askedBy(node, this.bindings));
      this.#counts ??= this.#counted();
      again =
        asked !== undefined &&
        ((this.#counts.get(this.#keyOf(asked)) ?? 0) > 1 || this.#choosesEnd(node)) &&
        this.#isSteady(asked);
      this.#again.set(node, again);
    }
    return again;
  }

  /** Where several conditions decide on commits and aborts, they may ask the same in other words: their values tell. */
  #choosesEnd(node: TSESTree.Node): boolean {
    this.#guards ??= new Set(
      [...endNames].flatMap((name) => this.index.names.get(name) ?? []).flatMap(guardOf),
    );
    let test = node;
    while (test.parent?.type.endsWith('Expression') === true) test = test.parent;
    return this.#guards.size > 1 && this.#guards.has(test);
  }

  /** A field's value tells by itself whether it is still the same thing's. */
  #isSteady({ of }: Asked): boolean {
    if (of.type === T.MemberExpression) return true;
    return !someNode(of, this.sourceCode.visitorKeys, (node) => {
      if (node.type !== T.Identifier) return false;
      const variable = this.bindings.variableOf(node);
      return variable ? isReassignedTwice(variable) : node === of;
    });
  }

  /** What a constant asks that only keeps the answer: `const isEmpty = rows.length === 0`. */
  #explained(asked: Asked | undefined, depth = 3): Asked | undefined {
    if (asked?.of.type !== T.Identifier || asked.isCompared || depth === 0) return asked;
    const given = this.bindings.initialiserOf(this.bindings.variableOf(asked.of));
    let answer = given;
    while (answer?.type === T.UnaryExpression && answer.operator === '!') answer = answer.argument;
    const isKept = answer?.type !== T.CallExpression || answer !== given;
    const kept = answer && isKept ? this.#explained(askedBy(answer, this.bindings), depth - 1) : undefined;
    return kept && this.#isSteady(kept) ? kept : asked;
  }

  /** The comparisons of one chain or switch are told from each other by what they ask: they count as one. */
  #counted(): Map<string, number> {
    const counts = new Map<string, number>();
    const count = (asked: readonly Asked[]): void => {
      for (const key of new Set(asked.map((one) => this.#keyOf(this.#explained(one) ?? one))))
        counts.set(key, (counts.get(key) ?? 0) + 1);
    };
    for (const condition of this.index.conditions) {
      const isNext = isNextInChain(condition);
      count(allAskedBy(condition, this.bindings).filter(({ isCompared }) => !(isCompared && isNext)));
    }
    for (const { cases } of this.index.switches)
      count(cases.flatMap((one) => askedBy(one, this.bindings) ?? []));
    return counts;
  }

  #keyOf({ of, isCompared }: Asked): string {
    // A field goes by its name alone, as it does when it is taken out: `const { dry } = options`.
    const field =
      of.type === T.MemberExpression && !of.computed && !/^(length|size)$/.test(of.property.name)
        ? of.property
        : of;
    if (of.type !== T.BinaryExpression) return `${this.sourceCode.getText(field)}${isCompared ? EQUALS : ''}`;
    const [left, right] = [this.sourceCode.getText(of.left), this.sourceCode.getText(of.right)];
    return `${left}${(OPPOSITES[of.operator] ?? of.operator).replace(/^[!=]==?$/, EQUALS)}${right}`;
  }
}

/** Whether a variable gets other values after it has got one: `let decision;` may be followed by one assignment. */
const isReassignedTwice = oncePer(({ references }: Variable): boolean => {
  const writes = references.filter((reference) => reference.isWrite() && reference.init !== true);
  return writes.length > 1 || writes.some(({ identifier }) => stepAt(identifier));
});

/** The order that is there just where another one is not. */
export const OPPOSITES: Readonly<Record<string, string>> = { '<=': '>', '>=': '<' };

/** What comes between a value's text and a constant's in the text of their comparison. */
const EQUALS = '===';

/** How a comparison of two values is named: the constant comes last. */
export function comparisonText(left: Value, right: Value): string {
  const [value, other] = left.kind === 'literal' || left.kind === 'nil' ? [right, left] : [left, right];
  return `${textOf(value)}${EQUALS}${textOf(other)}`;
}

/** Whether it was decided that the value of a comparison equals another constant. */
export function equalsAnother(state: State, comparison: string): boolean {
  const end = comparison.indexOf(EQUALS);
  if (end < 0) return false;
  const value = comparison.slice(0, end + EQUALS.length);
  return state
    .factsOf('assumption')
    .some(([other, { holds }]) => holds && other !== comparison && other.startsWith(value));
}
