/* The exception to the assumption that a loop runs at least once. */
import { oncePer } from '../../../support/memoize.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { untyped, type Value } from '../../domain/values.ts';
import type { Block, Instruction, IrFunction } from '../../ir/instructions.ts';
import { isGuardedByCallers } from './batch-guards.ts';
import { sizeOf } from './collections.ts';
import { assume } from '../conditions.ts';
import type { Interpreter, Position } from '../interpreter.ts';

/** The variable in which an instruction records progress: `sent++`, `hasSent = true` or `sent.push(id)`. */
function progressVariableOf(code: Instruction, previous: Instruction | undefined): string | undefined {
  if (code.op === 'call') return code.path[1] === 'push' ? code.path[0] : undefined;
  if (code.op !== 'write') return undefined;

  // An operand is a register's number, or an object that holds a constant.
  const writesConstant = typeof code.from === 'object';
  const writesCount = previous?.op === 'step';
  return writesConstant || writesCount ? code.variable.name : undefined;
}

const endsInBranch = ({ terminator }: Block): boolean => terminator.op === 'branch';

/** The blocks from the start of the last loop among them. */
function lastLoopIn(blocks: readonly Block[]): readonly Block[] {
  const backEdge = blocks.findLast(({ terminator }) => terminator.op === 'repeat')?.terminator;
  return backEdge?.op === 'repeat' ? blocks.slice(blocks.indexOf(backEdge.target)) : [];
}

/** Whether the code after a loop tests a variable in which the loop records its progress. */
const isProgressTested = oncePer((afterLoop: Block, { blocks }: IrFunction): boolean => {
  const endOfLoop = blocks.indexOf(afterLoop);
  const upToEnd = blocks.slice(0, endOfLoop);
  const loop = lastLoopIn(upToEnd);
  // An earlier test, such as `isEmpty(rows)`, may have ruled the empty case out.
  if (upToEnd.some((block) => endsInBranch(block) && !loop.includes(block))) return false;

  const progressVariables = loop.flatMap(({ instructions }) =>
    instructions.map((code, index) => progressVariableOf(code, instructions[index - 1])),
  );
  return blocks
    .slice(endOfLoop)
    .filter(endsInBranch)
    .flatMap(({ instructions }) => instructions)
    .some((code) => code.op === 'read' && progressVariables.includes(code.variable.name));
});

/**
 * Whether a transaction enters a loop that its function expects to be empty at times, as in
 * `for (const record of records) { await tx.send(record); sent++; } if (sent === 0) return;`.
 */
export function mayBeEmpty(
  { project }: Interpreter,
  state: State,
  { frame }: Position,
  afterLoop: Block,
): boolean {
  const entersInTransaction = state.isEnteringLoop && state.isOnSuccessPath && state.hasTransactionOrError;
  if (!entersInTransaction || !frame) return false;

  const { fn } = frame.closure;
  return isProgressTested(afterLoop, fn) && !isGuardedByCallers(afterLoop, fn, project);
}

/** The size of a collection. Undefined for an unknown one that is assumed to have an element. */
function sizeIfMayBeEmpty(interpreter: Interpreter, state: State, collection: Value): Value | undefined {
  const object = state.get(collection);
  if (object) return sizeOf(interpreter, state, collection, object);

  // `batch.messages` and `chunk(rows)` may have an element for reasons that the analysis does not see.
  const source = untyped(collection);
  const isParameterOrAwaited = source.kind === 'term' && ['parameter', 'await'].includes(source.op);
  return isParameterOrAwaited ? interpreter.values.field(collection, 'length') : undefined;
}

/** The path on which an iterator has no element, unless its collection is known to have one. */
export function assumeEmpty(
  interpreter: Interpreter,
  state: State,
  iterator: Value,
  site: Site,
): State | undefined {
  if (iterator.kind !== 'cursor' || iterator.index > 0) return undefined; // the loop has already begun

  const size = sizeIfMayBeEmpty(interpreter, state, iterator.source);
  const isSizeUnknown = size?.kind === 'term';
  if (!isSizeUnknown) return undefined; // `advance` follows the only possible case

  const [, whenEmpty] = assume(interpreter, state.fork(), size, site);
  return whenEmpty;
}
