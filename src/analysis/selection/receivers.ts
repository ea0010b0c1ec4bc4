/*
 * Decides whether a send, commit or abort may belong to a transaction that another file has begun, by tracing
 * where its receiver (the `tx` in `tx.send()`) comes from.
 */
import type { Import, IrModule } from '../ir/instructions.ts';
import type { TypeExpression } from '../ir/type-expression.ts';
import { instructionsOf } from '../ir/uses.ts';
import { exportersOfImport } from '../project/source-files.ts';
import { exposesTransaction } from './injection/exposure.ts';
import { Flow, keyName, methodNameOf, STORING_METHODS } from './flow.ts';
import { SEND_METHODS, TRANSACTION_METHODS } from './relevance.ts';
import type { ProjectScope, Subject } from './scope.ts';
import { importOf, typePartsOf } from './types/transaction-types.ts';

const OPERATIONS: ReadonlySet<string | undefined> = new Set([...SEND_METHODS, ...TRANSACTION_METHODS]);

/**
 * Whether the module uses a method such as `send` or `commit` on a value that derives, through data flow or
 * its declared type, from an import that `isSource` accepts.
 */
function operatesOn(module: IrModule, isSource: (imported: Import) => boolean): boolean {
  // The only fact is 1: the value derives from such an import.
  const flow = new Flow(module);
  const ofType = (type: TypeExpression): number =>
    Number(
      typePartsOf(type, module)
        .flatMap((part) => importOf(part, module) ?? [])
        .some(isSource),
    );
  let operates = false;
  flow.solve((code, fn) => {
    switch (code.op) {
      case 'import':
        return Number(isSource({ specifier: code.specifier, name: code.name }));
      case 'hasType':
        return ofType(code.type);
      case 'read':
        return code.variable.name === 'this' ? flow.at('this') : 0;
      case 'load':
        operates ||= OPERATIONS.has(keyName(code.key)) && flow.of(code.object) !== 0;
        return flow.of(code.object);
      case 'store':
        flow.add(keyName(code.key) ?? flow.originOf(code.object), flow.of(code.from));
        return 0;
      case 'return':
        flow.add(fn, flow.of(code.value));
        return 0;
      case 'object':
        for (const [name, type] of code.types ?? []) flow.add(name, ofType(type));
        for (const { key, value } of code.properties) flow.add(keyName(key), flow.of(value));
        // `this` in a subclass has the fields of its base class.
        flow.add('this', flow.of(code.prototype));
        return flow.ofOperands(code);
      case 'call': {
        const method = methodNameOf(code);
        const args = flow.ofArguments(code);
        const callee = flow.of(code.callee) | flow.of(code.receiver) | flow.at(method);
        operates ||= OPERATIONS.has(method) && callee !== 0;
        flow.passTo(code.callee, args);
        for (const { value } of code.args) flow.passTo(value, callee);
        if (STORING_METHODS.has(method)) flow.add(flow.originOf(code.receiver), args);
        return callee | args;
      }
      default:
        return flow.ofOperands(code);
    }
  });
  return operates;
}

/**
 * Whether a file may operate on a transaction that one of its imports exposes. `exporters` are the imported
 * files to consider.
 */
export function mayOperateOnImport(
  { file, lower }: Subject,
  exporters: readonly string[],
  scope: ProjectScope,
): boolean {
  const exposes = exposesTransaction(scope);
  if (!exporters.some(exposes)) return false;
  const module = lower();
  return (
    !module || operatesOn(module, (imported) => exportersOfImport(imported, file, scope.root).some(exposes))
  );
}

/**
 * Whether the type checker has found a value with a Kafka client's type in the file. The subject must have
 * been lowered with type information.
 */
export const hasClientType = ({ lower }: Subject): boolean =>
  instructionsOf(lower()?.functions ?? [], 'hasType').some(({ type }) => type.is === 'client');
