/* Lowers assignments and destructuring patterns. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { memberName, staticName } from '../../support/syntax/static-name.ts';
import { withoutWrappers } from '../../support/syntax/unwrapped.ts';
import type { Builder } from './builder.ts';
import { lowerShortCircuit } from './conditions.ts';
import { isConstant, type Operand } from './instructions.ts';
import type { TypeTag } from './jsdoc.ts';
import { pathOf } from './names.ts';

export function lowerKey(b: Builder, key: TSESTree.Node, computed: boolean): Operand {
  const name = staticName(key, computed);
  return name === undefined ? b.expression(key) : { constant: name };
}

/** A variable or a property whose object and key are evaluated once. */
interface Reference {
  get(): Operand;
  set(value: Operand, isPrimitive: boolean): void;
}

function referenceOf(b: Builder, target: TSESTree.Node): Reference {
  const node = withoutWrappers(target);
  if (node.type !== T.MemberExpression) {
    // No variable has the empty name, so a write to any other kind of target does nothing.
    const name = node.type === T.Identifier ? node.name : '';
    return {
      get: () => b.read(name, node),
      set: (value, isPrimitive) => {
        b.write(name, value, node, isPrimitive);
      },
    };
  }
  const object = b.expression(node.object);
  const key = lowerKey(b, node.property, node.computed);
  return {
    get: () => b.load(object, key, node),
    set(value, isPrimitive) {
      const name = memberName(node);
      // Constructors and the top level only set a property up, so they do not count as its writers.
      if (name !== undefined && b.fn.kind !== 'constructor' && b.fn.kind !== 'module') {
        b.module.propertyWriters.getOrInsert(name, []).push({ fn: b.fn, isPrimitive });
      }
      b.store(object, key, value, node);
    },
  };
}

/** Assigns a value to a variable, a property or a pattern. */
export function lowerBinding(b: Builder, target: TSESTree.Node, value: Operand): void {
  switch (target.type) {
    case T.AssignmentPattern:
      lowerBinding(
        b,
        target.left,
        lowerShortCircuit(b, 'default', value, [target, target.right], () => b.expression(target.right)),
      );
      break;
    case T.ObjectPattern: {
      const object = b.typed(value, b.module.checkedTypeOf(target), target);
      for (const part of target.properties) {
        if (part.type === T.RestElement) lowerBinding(b, part.argument, b.prim('rest', [object], part));
        else lowerBinding(b, part.value, b.load(object, lowerKey(b, part.key, part.computed), part));
      }
      break;
    }
    case T.ArrayPattern:
      for (const [index, part] of target.elements.entries()) {
        const key = { constant: index };
        if (part?.type === T.RestElement) lowerBinding(b, part.argument, b.prim('tail', [value, key], part));
        else if (part) lowerBinding(b, part, b.load(value, key, part));
      }
      break;
    default:
      referenceOf(b, target).set(value, isConstant(value));
  }
}

/** The right side of `n = n + 1` or `n = n - 1`, which changes a counter as `n += 1` does. */
function countingIn({
  operator,
  left,
  right,
}: TSESTree.AssignmentExpression): TSESTree.BinaryExpression | undefined {
  if (operator !== '=' || left.type !== T.Identifier || right.type !== T.BinaryExpression) return undefined;
  if (right.operator !== '+' && right.operator !== '-') return undefined;
  const isByNumber = right.right.type === T.Literal && typeof right.right.value === 'number';
  return isByNumber && pathOf(right.left).join() === left.name ? right : undefined;
}

/** `tags` are those of the statement's comment, which documents a function that is assigned. */
export function lowerAssignment(
  b: Builder,
  node: TSESTree.AssignmentExpression,
  tags: readonly TypeTag[] = [],
): Operand {
  const { left } = node;
  const counting = countingIn(node);
  if (counting) return lowerStep(b, node, left, counting.operator, () => b.expression(counting.right)).value;

  const right = (): Operand => b.expression(node.right, { name: pathOf(left).at(-1), tags });
  if (node.operator === '=') {
    const value = right();
    b.isAssigning = true;
    lowerBinding(b, node.left, value);
    b.isAssigning = false;
    return value;
  }

  const operator = node.operator.slice(0, -1);
  if (operator === '&&' || operator === '||' || operator === '??') {
    const reference = referenceOf(b, node.left);
    return lowerShortCircuit(b, operator, reference.get(), [node.left, node.right], () => {
      const value = right();
      b.isAssigning = true;
      reference.set(value, isConstant(value));
      b.isAssigning = false;
      return value;
    });
  }
  return lowerStep(b, node, left, operator, right).value;
}

/** Lowers `target += by` and the like. Returns the value before and after. */
function lowerStep(
  b: Builder,
  node: TSESTree.Node,
  target: TSESTree.Node,
  operator: string,
  by: () => Operand,
): Record<'from' | 'value', Operand> {
  const reference = referenceOf(b, target);
  const from = reference.get();
  const value = b.value({ op: 'step', from, operator, by: by(), at: b.at(node) });
  b.isAssigning = true;
  reference.set(value, true); // `isPrimitive`: the result is a number or a string
  b.isAssigning = false;
  return { from, value };
}

export function lowerUpdate(b: Builder, node: TSESTree.UpdateExpression): Operand {
  const { from, value } = lowerStep(b, node, node.argument, node.operator.charAt(0), () => ({ constant: 1 }));
  return node.prefix ? value : from;
}
