/* Runs the JavaScript of a library model as real code, so that it can be compared with the package. */
import { compileFunction } from 'node:vm';
import { LIBRARIES } from '../../../../../src/analysis/models/libraries/index.ts';

/** What the intrinsics mean when every value is known. */
const INTRINSICS = {
  append: (list: unknown[], item: unknown) => list.push(item),
  endPath: () => undefined,
  indexOf: () => 0,
  isOlderThan: () => false,
  isRewordedError: () => false,
  isUnknown: () => false,
  observe: () => undefined,
  sizedLike: (list: unknown) => list,
};

type Members = Record<string, unknown>;

/**
 * The model of a package, with the exports that the package has. `globals` adds to the intrinsics, or
 * replaces some.
 */
export function loadModel(name: string, globals: Members = {}): unknown {
  const prefix = `${name}:`;
  const library = LIBRARIES.find(({ exports }) => Object.keys(exports).some((key) => key.startsWith(prefix)));
  if (!library) throw new Error(`No model of ${name}`);
  const exported = Object.entries(library.exports).filter(([key]) => key.startsWith(prefix));
  const scope = { ...INTRINSICS, ...globals };
  const body = `${library.source.replace(/^import .*$/m, '')}\nreturn [${exported.map(([, local]) => local).join()}];`;
  const values = (compileFunction(body, Object.keys(scope)) as (...args: unknown[]) => unknown[])(
    ...Object.values(scope),
  );
  const module: Members = {};
  for (const [index, [key]] of exported.entries()) {
    const path = (key.slice(prefix.length) || 'default').split('.');
    const owner = path.slice(0, -1).reduce((at, member) => (at[member] ??= {}) as Members, module);
    owner[path.at(-1) ?? ''] = values[index];
  }
  return module;
}
