/*
 * The result of `map()` on an iterator or a stream. Unlike an array's, it calls its callback only when
 * something takes the next element:
 *
 *   for await (const id of orders.values().map(publish)) console.log(id); // one transaction at a time
 */
import { heapObject, type HeapObject } from '../../domain/heap.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import { callAt, type Interpreter, type Position } from '../interpreter.ts';

export type SequenceKind = 'iterator' | 'stream';

export interface LazySequence {
  readonly kind: SequenceKind;
  /** The collection that it reads. That is never lazy itself. */
  readonly source: Value;
  /** The functions that each element goes through, in order. */
  readonly steps: readonly Value[];
}

/** The object of a lazy sequence keeps its source in the field of its kind, and its steps as its items. */
const FIELDS = { iterator: '$iterator', stream: '$stream' };

export function lazySequenceOf(state: State, value: Value): LazySequence | undefined {
  const object = value.kind === 'object' ? state.get(value) : undefined;
  const kind = object?.fields.has(FIELDS.stream) ? 'stream' : 'iterator';
  const source = object?.fields.get(FIELDS[kind]);
  return object && source && { kind, source, steps: object.items };
}

/** The object of a sequence whose elements are those of `input` after one more step. */
export function withStep(state: State, kind: SequenceKind, input: Value, step: Value): HeapObject {
  const { source = input, steps = [] } = lazySequenceOf(state, input) ?? {};
  return heapObject('record', { fields: new Map([[FIELDS[kind], source]]), items: [...steps, step] });
}

/** Computes the element that a sequence gives for one of its source. A step may throw. */
export function runSteps(
  interpreter: Interpreter,
  state: State,
  steps: readonly Value[],
  item: Value,
  position: Position,
): Outcome[] {
  return steps.reduce(
    (outcomes, step) => {
      const inner = { ...position, site: position.site.child(step, position.site.at) };
      return outcomes.flatMap((before) =>
        before.isThrow
          ? [before]
          : interpreter.call(step, callAt(inner, before.state, interpreter.values.undefined, [before.value])),
      );
    },
    [returning(state, item)],
  );
}

/** Takes all elements of a lazy sequence at once, as a spread and `Promise.all` do. */
export function drain(
  interpreter: Interpreter,
  state: State,
  sequence: Value,
  position: Position,
): Outcome[] {
  const { caller, at } = position.site;
  const before = { ...position, site: caller?.child(sequence, at) ?? position.site };
  return interpreter.call(
    interpreter.values.library('iterator.toArray'),
    callAt(before, state, sequence, []),
  );
}
