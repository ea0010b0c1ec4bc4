/* Finds the imports whose objects a module exposes to its own importers. */
import type { Import, IrModule } from '../../ir/instructions.ts';
import { Flow, keyName } from '../flow.ts';

/**
 * Whether an export holds or returns one of the selected imports, or what that import creates, as in
 * `export const orders = () => new Orders()`. The result of a method such as `orders.find()` does not count.
 */
export function exportsImport(module: IrModule, isSelected: (imported: Import) => boolean): boolean {
  // The only fact is 1: the value comes from a selected import.
  const flow = new Flow(module);
  flow.solve((code, fn) => {
    switch (code.op) {
      case 'import':
        return Number(isSelected({ specifier: code.specifier, name: code.name }));
      case 'load':
      case 'object':
        return flow.ofOperands(code);
      case 'call':
        return code.isMethod ? 0 : flow.of(code.callee);
      case 'store':
        flow.add(keyName(code.key), flow.of(code.from));
        flow.add(flow.originOf(code.object), flow.of(code.from));
        return 0;
      case 'return':
        flow.add(fn, flow.of(code.value));
        return 0;
      default:
        return 0;
    }
  });

  const isExportedImport = (binding: string | Import): boolean => {
    if (typeof binding !== 'string') return isSelected(binding);
    const imported = module.imports.get(binding);
    return imported ? isSelected(imported) : flow.at(module.variables.get(binding)) !== 0;
  };
  // In CommonJS, `exports` is both a property of `module` and a variable.
  return flow.at('exports') !== 0 || [...module.exports.values(), 'exports'].some(isExportedImport);
}
