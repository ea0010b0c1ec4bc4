import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { isSamePlace, memberName } from '../model/syntax.js';
import type { Interpreter } from './interpreter.js';
import { ofItems } from './records.js';
import { contains } from './sites.js';
import type { FailedSend } from './state.js';

/*
 * `Promise.allSettled` tells by position which sends of a list's items have failed. Who then picks items of that list, and sends them as
 * they were sent, sends the same records.
 */

/**
 * Whether some records are those of a failed send among others that were settled together.
 *
 * @param text - The text of the records: they are made of `rows[index]`, or of the items of `rows.filter(...)`.
 */
export function isFailedPart(it: Interpreter, failed: FailedSend, text: string): boolean {
  if (!it.settledBy.has(failed.error)) return false;
  const start = failed.text.indexOf(EACH);
  if (start < 0) return false;
  const list = failed.text.slice(
    start + EACH.length,
    endOfBrackets(failed.text, start + EACH.length - 1) - 1,
  );
  return ofItems(unpicked(text, list)) === ofItems(failed.text);
}

/** How the text of an item of a list begins. */
const EACH = 'each(';

/** A text in which any item of a list stands for one that is picked of it. */
function unpicked(text: string, list: string): string {
  const item = `${EACH}${list})`;
  const [head = '', ...parts] = text.split(`filter(${item})@`);
  const whole = [head, ...parts.map((part) => part.replace(/^\d+/, ''))].join(list);
  const [first = '', ...picks] = whole.split(`${list}[`);
  return [first, ...picks.map((pick) => pick.slice(endOfBrackets(`[${pick}`, 0) - 1))].join(item);
}

/** The place behind the bracket that closes the one at a place. */
function endOfBrackets(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    if ('(['.includes(text.charAt(at))) depth++;
    else if (')]'.includes(text.charAt(at)) && --depth === 0) return at + 1;
  }
  return text.length;
}

/** Whether a loop goes on with a part of the list whose sends were settled together: `left = left.filter(...)`. */
export function goesOnWithPart(it: Interpreter, { error }: FailedSend, loop: TSESTree.Node): boolean {
  const settling = it.settledBy.get(error);
  if (!settling || !contains(loop, settling)) return false;
  const { bindings, index } = it.origins;
  return index.assignments.some(({ left, right }) => {
    const part = bindings.spelledOut(right);
    return (
      contains(loop, left) &&
      part.type === T.CallExpression &&
      part.callee.type === T.MemberExpression &&
      memberName(part.callee) === 'filter' &&
      isSamePlace(part.callee.object, left)
    );
  });
}
