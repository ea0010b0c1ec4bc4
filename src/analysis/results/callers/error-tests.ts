/* Finds the functions that may test which error they have caught. Such a test may never be true. */
import type { IrFunction, IrModule } from '../../ir/instructions.js';
import { Flow, keyName, methodOf } from '../../selection/flow.js';

const [ERROR, KIND] = [1, 2];

/** No rule judges a test of these. */
const DESCRIPTIVE_FIELDS: ReadonlySet<string | undefined> = new Set([
  'message',
  'stack',
  'status',
  'statusCode',
  'response',
]);

/** @param mayClassify - Whether the import of that name may test for Kafka's errors. */
export function functionsTestingErrors(
  module: IrModule,
  mayClassify: (name: string) => boolean,
): Set<IrFunction> {
  const found = new Set<IrFunction>();
  const flow = new Flow(module);
  flow.solve((code, fn) => {
    const given = flow.ofOperands(code);
    switch (code.op) {
      case 'catch':
        return code.isFinally ? 0 : ERROR;
      case 'load':
        return given && !DESCRIPTIVE_FIELDS.has(keyName(code.key)) ? KIND : 0;
      case 'call': {
        if (given && mayClassify(code.path[0] ?? '')) found.add(fn);
        if (/^(?:includes|has)$/.test(methodOf(code) ?? '') && given & KIND) found.add(fn);
        const handler = methodOf(code) === 'catch' ? code.args[0] : code.args.slice(1).at(-1);
        // The last of several arguments may be an error-first callback, or the second one of `then`.
        if (handler && methodOf(code) !== undefined) flow.passTo(handler.value, ERROR, 0);
        for (const [index, { value }] of code.args.entries()) flow.passTo(code.callee, flow.of(value), index);
        return given && !code.isAwaited ? KIND : 0;
      }
      case 'prim':
        // A comparison need not decide a branch: `return { isTooLarge: error.code === 10 }`.
        if (given & KIND && /^[!=]==?$/.test(code.operator)) found.add(fn);
        return code.operator === 'nullish' ? 0 : given;
      case 'branch':
        if (given & KIND) found.add(fn);
        return 0;
      default:
        return 0;
    }
  });
  return found;
}
