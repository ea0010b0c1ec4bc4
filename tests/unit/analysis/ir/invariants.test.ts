import { expect, it, onTestFinished, vi } from 'vitest';
import { Builder } from '../../../../src/analysis/ir/builder.ts';
import type { Block, IrFunction, IrModule } from '../../../../src/analysis/ir/instructions.ts';
import { assertValidModule } from '../../../../src/analysis/ir/invariants.ts';
import { lowerModule } from '../../../../src/analysis/ir/lower.ts';
import { sourceOf } from '../../../harness/source-of.ts';

const TEXT = `let outer;
function f(tx) { while (outer) try { tx.send(); } catch (error) { outer = error; } }`;

const lowered = (): IrModule => lowerModule({ file: 'text.ts', text: TEXT, ast: sourceOf(TEXT).ast });

interface Parts {
  readonly fn: IrFunction;
  readonly entry: Block;
  readonly call: Block;
  readonly latch: Block;
}

function partsOf({ functions }: IrModule): Parts {
  const fn = functions[1] as IrFunction;
  const blockWith = (test: (block: Block) => boolean): Block => fn.blocks.find(test) as Block;
  return {
    fn,
    entry: blockWith(({ index }) => index === 0),
    call: blockWith(({ instructions }) => instructions.some(({ op }) => op === 'call')),
    latch: blockWith(({ terminator }) => terminator.op === 'repeat'),
  };
}

it.each<[string, (parts: Parts) => unknown]>([
  ['has the wrong index', ({ entry }) => (entry.index = 1)],
  [
    'has a successor outside its function',
    ({ entry, call }) => (entry.terminator = { op: 'jump', target: { ...call } }),
  ],
  [
    'leads backwards without `repeat`',
    ({ entry, call }) => (call.terminator = { op: 'jump', target: entry }),
  ],
  [
    'repeats a block that is not an earlier loop header',
    ({ fn, entry, latch }) =>
      (latch.terminator = { op: 'repeat', isEndless: false, endsBy: 'count', target: entry, at: fn.at }),
  ],
  [
    'has a handler that is not a later block of its function',
    ({ call, latch }) => (latch.handler = call.handler),
  ],
  ['has a handler that does not start with `catch`', ({ call, latch }) => (call.handler = latch)],
  ['uses a register that is out of range', ({ fn }) => fn.registerCount--],
  [
    'continues after a call or `await`',
    ({ fn, call }) => call.instructions.push({ op: 'move', to: 0, from: 0, at: fn.at }),
  ],
  [
    'uses an outer variable that is not captured',
    ({ fn }) => {
      fn.captures.clear();
    },
  ],
  [
    'a temporary is read before it is assigned',
    ({ fn, entry }) => entry.instructions.push({ op: 'move', to: 0, from: fn.registerCount++, at: fn.at }),
  ],
])('a function is rejected with "%s"', (problem, damage) => {
  // A copy, because the liveness of each function is cached.
  const module = structuredClone(lowered());
  damage(partsOf(module));

  expect(() => {
    assertValidModule(module);
  }).toThrow(problem);
});

it('lowering checks its result in the tests', () => {
  const register = vi.spyOn(Builder.prototype, 'register').mockReturnValue(99);
  onTestFinished(() => {
    register.mockRestore();
  });

  expect(lowered).toThrow('Broken invariant at text.ts:1: block 0 uses a register that is out of range');
});
