/*
 * Which functions of a module change a variable or a field, and who calls them. Fields and callees are
 * matched by name.
 */
import { oncePer } from '../../support/memoize.ts';
import { reachableFrom } from '../../support/work-list.ts';
import type { Call, Instruction, IrFunction, IrModule, Operand, Variable } from './instructions.ts';

export interface VariableChange {
  readonly fn: IrFunction;
  /** Assigning a falsy constant or `[]` counts as `removes`. */
  readonly kind: 'adds' | 'assigns' | 'removes';
}

/** The instruction that has last set each register. */
type Sources = ReadonlyMap<Operand, Instruction>;

function forEachInstruction(fn: IrFunction, visit: (code: Instruction, sources: Sources) => void): void {
  const sources = new Map<Operand, Instruction>();
  for (const code of fn.blocks.flatMap(({ instructions }) => instructions)) {
    visit(code, sources);
    if ('to' in code) sources.set(code.to, code.op === 'hasType' ? (sources.get(code.from) ?? code) : code);
  }
}

/** The variable, or the name of the field, that an instruction reads or assigns. */
function locationOf(code: Instruction | undefined): Variable | string | undefined {
  if (code?.op === 'read' || code?.op === 'write') return code.variable;
  return (code?.op === 'load' || code?.op === 'store') && typeof code.key === 'object'
    ? String(code.key.constant)
    : undefined;
}

const ADDING = /^(?:push|unshift|add|set)$/;
const REMOVING = /^(?:pop|shift|splice|delete|clear)$/;

function kindOfMethod(name: string): VariableChange['kind'] | undefined {
  if (ADDING.test(name)) return 'adds';
  return REMOVING.test(name) ? 'removes' : undefined;
}

/** Whether an operand is a falsy constant or `[]`. */
function isEmpty(operand: Operand, sources: Sources): boolean {
  if (typeof operand === 'object') return !operand.constant;
  const source = sources.get(operand);
  return source?.op === 'list' && source.items.length === 0;
}

/** The changes to each captured variable and each field name. The key is undefined for an unknown target. */
export const changesIn = oncePer(
  ({ functions }: IrModule): ReadonlyMap<Variable | string | undefined, readonly VariableChange[]> => {
    const changes = new Map<Variable | string | undefined, VariableChange[]>();
    for (const fn of functions) {
      forEachInstruction(fn, (code, sources) => {
        if (code.op === 'call' && code.isMethod) {
          const kind = kindOfMethod(code.path.at(-1) ?? '');
          if (kind) changes.getOrInsert(locationOf(sources.get(code.receiver)), []).push({ fn, kind });
        } else if (code.op === 'store' && typeof code.key === 'number') {
          // `pending[id] = record`, whose key is in a register.
          changes.getOrInsert(locationOf(sources.get(code.object)), []).push({ fn, kind: 'adds' });
        } else if (code.op === 'store' || (code.op === 'write' && code.variable.isCaptured)) {
          const kind = isEmpty(code.from, sources) ? 'removes' : 'assigns';
          changes.getOrInsert(locationOf(code), []).push({ fn, kind });
        }
      });
    }
    return changes;
  },
);

const REGISTERING =
  /^(?:on\w*|add\w*Listener|get|post|put|patch|delete|all|use|createServer|setInterval|schedule|subscribe|consume|watch)$/;

/** Whether a call keeps its callbacks for later, unlike `rows.map(…)`, `new Promise(…)` and `retry(…)`. */
const registersCallbacks = ({ path }: Call): boolean => REGISTERING.test(path.at(-1) ?? '');

/** For each function, the functions that call it or pass it to a call that runs it. */
const callersIn = oncePer(
  ({ functions }: IrModule): ReadonlyMap<IrFunction | string | undefined, readonly IrFunction[]> => {
    const callers = new Map<IrFunction | string | undefined, IrFunction[]>();
    for (const fn of functions) {
      forEachInstruction(fn, (code, sources) => {
        if (code.op !== 'call') return;
        // `pending.add(item)` inside a method `add` is no call of that method.
        if (code.path.at(-1) !== fn.name) callers.getOrInsert(code.path.at(-1) ?? '', []).push(fn);
        const callbacks = registersCallbacks(code) ? [] : code.args.map(({ value }) => value);
        for (const operand of [code.callee, ...callbacks]) {
          const source = sources.get(operand);
          if (source?.op === 'closure') callers.getOrInsert(source.fn, []).push(fn);
          if (source?.op === 'read') callers.getOrInsert(source.variable.name, []).push(fn);
        }
      });
    }
    return callers;
  },
);

/**
 * The functions that lead to `fn` and that outside code calls: the top level, exports, methods and listeners.
 */
export const outermostCallersOf = oncePer((fn: IrFunction, module: IrModule): readonly IrFunction[] => {
  const callers = callersIn(module);
  const callersOf = (callee: IrFunction): readonly IrFunction[] =>
    callers.get(callee) ?? callers.get(callee.name) ?? [];
  const all = [...reachableFrom([fn], callersOf)];
  const outermost = all.filter(
    (caller) => callersOf(caller).length === 0 || module.exports.has(caller.name ?? ''),
  );
  // If the callers form a cycle, as with a function that sets its own timer, another file must call `fn`.
  return outermost.length > 0 ? outermost : [fn];
});
