import type { CallNode } from '../model/syntax.js';
import {
  list,
  literal,
  native,
  truthOf,
  undefinedValue,
  unknown,
  type NativeValue,
  type Value,
} from '../model/value.js';
import { callback } from './calls.js';
import type { Interpreter } from './interpreter.js';
import { thrown, valued, type Outcome } from './outcome.js';
import { always, boundOf, option, repeat, unfollowed, type Bound } from './retries.js';
import type { State } from './state.js';

/*
 * The operations of the package `retry` 0.13, lib/retry_operation.js: `attempt(fn)` calls a function, and `retry(error)` says whether it
 * will be called again.
 */

/**
 * Makes an operation, `operation.new`, or calls one of its methods, `operation.made.<method>`.
 *
 * @returns What the call gives on every way; `attempt` ends when no further attempt is asked for.
 */
export function callOperation(
  it: Interpreter,
  state: State,
  { name, args: [id, options] }: NativeValue,
  args: readonly Value[],
  node: CallNode,
): readonly Outcome[] {
  const [first = undefinedValue] = args;
  const again = `again.${id?.key ?? ''}`;
  const last = `last.${id?.key ?? ''}`;
  const bound: Bound =
    boundOf(option(options, 'forever')) === 'endless' ? 'endless' : boundOf(option(options, 'retries'));
  switch (name) {
    case 'operation.new':
      return [valued(state, native('operation.made', [literal(it.idOf(node)), first]))];
    case 'operation.made.attempt': {
      if (first.kind !== 'function') break;
      const attempt = (start: State): readonly Outcome[] =>
        callback(it, start.withoutFact('cell', last), first, [unknown(`attempt@${it.idOf(node)}`)], node).map(
          (o) => {
            const error = o.state.fact('cell', again)?.value;
            const after = o.state.withoutFact('cell', again).withoutFact('cell', last);
            return error ? thrown(after, error) : valued(after, undefinedValue);
          },
        );
      // It is `retry` that gives up, and says so to the function.
      return repeat(it, state, node, bound, attempt, always).flatMap((o) =>
        o.value.kind === 'promise' && o.value.fulfilled ? [valued(o.state, undefinedValue)] : [],
      );
    }
    case 'operation.made.retry': {
      if (truthOf(first) === false) return [valued(state, literal(false))];
      const cell = { is: 'cell', value: first } as const;
      return [
        ...(bound === 'once' ? [] : [valued(state.withFact(again, cell), literal(true))]),
        ...(bound === 'endless' ? [] : [valued(state.withFact(last, cell), literal(false))]),
      ];
    }
    case 'operation.made.mainError':
    case 'operation.made.errors': {
      const error = state.fact('cell', last)?.value;
      if (error) return [valued(state, name.endsWith('errors') ? list([error], true) : error)];
      break;
    }
    default:
  }
  return unfollowed(it, state, args, node);
}
