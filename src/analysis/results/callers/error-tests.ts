/* Finds the functions that may test which error they have caught. Such a test may never be true. */
import type { Call, IrFunction, IrModule } from '../../ir/instructions.ts';
import { Flow, keyName, methodNameOf, type FlowCode } from '../../selection/flow.ts';

/** The fact that a value may be a caught error. */
const ERROR = 1;
/** The fact that a value may say which error it is, as `error.code` and `classify(error)` do. */
const KIND = 2;

const EQUALITY = /^[!=]==?$/;
const MEMBERSHIP_METHODS = /^(?:includes|has)$/;

/** The fields that describe an error or an HTTP response. Reading one does not count as `KIND`. */
const DESCRIPTIVE_FIELDS: ReadonlySet<string | undefined> = new Set([
  'message',
  'stack',
  'status',
  'statusCode',
  'response',
]);

/** Passes the facts of a call's arguments to its callee, and an error to its handler. */
function passArguments(flow: Flow, call: Call): void {
  const method = methodNameOf(call);
  // The last of several arguments may be an error-first callback, or the second one of `then`.
  const handler = method === 'catch' ? call.args[0] : call.args.slice(1).at(-1);
  if (handler && method !== undefined) flow.passTo(handler.value, ERROR, 0); // 0: its first parameter
  for (const [index, { value }] of call.args.entries()) flow.passTo(call.callee, flow.of(value), index);
}

/** @param operandFacts - The facts of the instruction's operands. */
function factsOfResult(code: FlowCode, operandFacts: number): number {
  switch (code.op) {
    case 'catch':
      return code.isFinally ? 0 : ERROR;
    case 'load':
      return operandFacts && !DESCRIPTIVE_FIELDS.has(keyName(code.key)) ? KIND : 0;
    case 'call':
      return operandFacts && !code.isAwaited ? KIND : 0; // `classify(error)`, but not `await report(error)`
    case 'prim':
      return code.operator === 'nullish' ? 0 : operandFacts;
    default:
      return 0;
  }
}

/** @param mayClassify - Whether the import of that name may test for Kafka's errors. */
export function functionsTestingErrors(
  module: IrModule,
  mayClassify: (name: string) => boolean,
): Set<IrFunction> {
  function testsError(code: FlowCode, operandFacts: number): boolean {
    const hasKind = (operandFacts & KIND) !== 0;
    if (code.op === 'call') {
      if (operandFacts && mayClassify(code.path[0] ?? '')) return true;
      return hasKind && MEMBERSHIP_METHODS.test(methodNameOf(code) ?? '');
    }
    // A comparison need not decide a branch: `return { isTooLarge: error.code === 10 }`.
    if (code.op === 'prim') return hasKind && EQUALITY.test(code.operator);
    return hasKind && code.op === 'branch';
  }

  const found = new Set<IrFunction>();
  const flow = new Flow(module);
  flow.solve((code, fn) => {
    const operandFacts = flow.ofOperands(code);
    if (testsError(code, operandFacts)) found.add(fn);
    if (code.op === 'call') passArguments(flow, code);
    return factsOfResult(code, operandFacts);
  });
  return found;
}
