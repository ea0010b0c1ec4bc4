/* Finds what becomes of the result of a helper such as `map()`. A lazy one does nothing until it is read. */
import type { Item } from '../../ir/instructions.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import { find, type Node } from '../../project/references.ts';

/** The helpers that give another stream or iterator, and those that read one to its end. */
export const LAZY_HELPER = /^(?:map|flatMap|filter|take|drop)$/;
export const FINAL_HELPER = /^(?:forEach|reduce|some|every|find|toArray)$/;

/** The functions whose models take the elements of an argument. */
const READER = /\b(?:Promise\.(?:all|allSettled|race|any)|(?:Array|Readable)\.from(?:Async)?)$/;

/**
 * What code does with a sequence, from the strongest use to the weakest. One that is `passed` goes to other
 * code, which may read it. One that is `started` gets a call such as `pipe()`, which does not wait for it.
 */
const USES = ['read', 'passed', 'started'] as const;
type SequenceUse = (typeof USES)[number];

function usesOf(sequence: Node, seen: Set<Node>): SequenceUse[] {
  if (seen.has(sequence)) return [];
  seen.add(sequence);
  return sequence.users.flatMap((user): SequenceUse | SequenceUse[] => {
    const { code, module, sources } = user;
    const isSequence = ({ value }: Item): boolean => sources.get(value) === sequence;
    switch (code.op) {
      case 'iterate':
        return 'read';
      case 'await':
      case 'hasType':
      case 'move':
        return usesOf(user, seen);
      case 'write':
        return find(module, 'read', code.variable).flatMap((read) => usesOf(read, seen));
      case 'list':
        return code.items.some((item) => item.isSpread && isSequence(item)) ? 'read' : 'passed';
      case 'call':
        if (code.args.some(isSequence)) return READER.test(code.path.join('.')) ? 'read' : 'passed';
        if (LAZY_HELPER.test(calleeNameOf(code))) return usesOf(user, seen);
        return FINAL_HELPER.test(calleeNameOf(code)) ? 'read' : 'started';
      default:
        return 'passed';
    }
  });
}

/** What the code does with a sequence, through variables and further helpers. Undefined if it drops it. */
export function useOf(sequence: Node): SequenceUse | undefined {
  const uses = usesOf(sequence, new Set());
  return USES.find((use) => uses.includes(use));
}
