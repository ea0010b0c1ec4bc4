import { onceByKey } from '../memo.js';
import { isFieldName, isLent } from './own-errors.js';
import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import { isWritten } from './bindings.js';
import { memberName, staticName } from './syntax.js';
import { anyNumberOf, object, type Value } from './value.js';
import type { Origins } from './origins.js';

/** Which members a file writes, by their names, whosever they are. */
export class MemberWrites {
  constructor(private readonly origins: Origins) {}

  /** Whether the program may put a field of that name on errors: something of the file writes it, or its classes have it. */
  readonly isPutOnErrors = onceByKey(
    (name: string): boolean =>
      this.origins.index.members.some((node) => isWritten(node) && memberName(node) === name) ||
      this.origins.index.names.get(name)?.some(isFieldName) === true,
  );

  /** Whether something other than a class's own code writes members of that name. */
  isWrittenFromOutside(name: string): boolean {
    const places = this.origins.index.names.get(name) ?? [];
    return places.some(({ parent }) => {
      if (parent?.type === T.Property) return isLent(parent);
      return (
        parent?.type === T.MemberExpression && parent.object.type !== T.ThisExpression && isWritten(parent)
      );
    });
  }

  /** A value of which the parts may be others by now: a list may have any number of items, an object other plain values. */
  changeable(value: Value): Value {
    if (value.kind === 'list') return anyNumberOf(value);
    if (value.kind !== 'object') return value;
    const fields = [...value.fields].flatMap(([name, field]): [string, Value][] =>
      field.kind === 'literal' || field.kind === 'nil' || this.#mayBeAnother(name, field)
        ? []
        : [[name, this.changeable(field)]],
    );
    return object(value.text, new Map(fields), true);
  }

  /** Whether a field of a name has something else by now: whoever gets a list or an object may change it, but not a function. */
  #mayBeAnother(name: string, field: Value): boolean {
    if (!this.changedMembers().has(name)) return false;
    const isWhole = field.kind === 'function' || field.kind === 'member' || field.kind === 'native';
    return (
      !isWhole || this.origins.index.members.some((node) => memberName(node) === name && isWritten(node))
    );
  }

  #changed: ReadonlySet<string> | undefined;
  /** The names of members that the file writes or changes in place, whosever they are, or gives to a call. */
  changedMembers(): ReadonlySet<string> {
    if (this.#changed) return this.#changed;
    const changed = new Set<string>();
    for (const node of this.origins.index.members) {
      const name = memberName(node);
      if (name === undefined || changed.has(name)) continue;
      const { parent } = node;
      const isGiven =
        (parent.type === T.CallExpression || parent.type === T.NewExpression) &&
        parent.arguments.includes(node);
      if (isGiven || isWritten(node) || this.origins.bindings.isAddedToAt(node)) changed.add(name);
    }
    // `const { queue } = this; queue.push(...)`
    for (const variable of this.origins.bindings.declared) {
      const property = variable.identifiers[0]?.parent;
      const name = property?.type === T.Property ? staticName(property.key, property.computed) : undefined;
      if (name !== undefined && this.origins.bindings.isChanged(variable)) changed.add(name);
    }
    this.#changed = changed;
    return changed;
  }
}
