/* What declared types refer to, without resolving them as the engine does. */
import type { Import, IrModule } from '../../ir/instructions.ts';
import type { TypeExpression } from '../../ir/type-expression.ts';
import { namesClient } from '../../project/source-files.ts';
import { reachableFrom } from '../../../support/work-list.ts';

function childrenOf(type: TypeExpression, { types }: IrModule): Iterable<TypeExpression> {
  switch (type.is) {
    case 'name':
      return type.args.concat(types.get(type.path[0] ?? '') ?? []);
    case 'union':
      return type.parts;
    case 'index':
      return [type.object];
    case 'object':
      return type.fields.values();
    case 'function':
      return [type.returns];
    default:
      return [];
  }
}

/** A type and all that it is made of, through the module's own aliases and interfaces. */
export const typePartsOf = (type: TypeExpression, module: IrModule): TypeExpression[] => [
  ...reachableFrom([type], (part) => childrenOf(part, module)),
];

/** The import that a type names. */
export function importOf(type: TypeExpression, { imports }: IrModule): Import | undefined {
  if (type.is === 'import') return { specifier: type.module, name: type.path[0] };
  return 'path' in type ? imports.get(type.path[0] ?? '') : undefined;
}

export const isFromClient = (specifier: string, { file }: IrModule, root: string): boolean =>
  namesClient([{ specifier, names: undefined }], file, root);

const TRANSACTION = /^(?:begin)?transaction$/i;

/** Whether a type has a client's `Transaction` in it, or is derived from a method that begins one. */
export const hasTransactionType = (type: TypeExpression, module: IrModule, root: string): boolean =>
  typePartsOf(type, module).some((part) => {
    // `Producer['transaction']` and `typeof producer.transaction`
    if (part.is === 'index') return TRANSACTION.test(part.key);
    if (part.is === 'typeof') return TRANSACTION.test(part.path.at(-1) ?? '');
    const imported = importOf(part, module);
    const names = 'path' in part ? [imported?.name ?? '', ...part.path] : [];
    return (
      imported &&
      names.some((name) => TRANSACTION.test(name)) &&
      isFromClient(imported.specifier, module, root)
    );
  });
