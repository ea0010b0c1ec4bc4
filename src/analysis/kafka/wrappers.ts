/* The modules that the settings declare to wrap or re-export a client. */
import { posix, resolve, win32 } from 'node:path';
import { oncePer } from '../../support/memoize.ts';
import type { LazyShape, Shape } from '../domain/values.ts';
import { loadLibrary } from '../project/load-library.ts';
import {
  typeOfKind,
  type ExportSetting,
  type Settings,
  type ValueKind,
  type WrapperModule,
} from '../../settings.ts';
import { clientShape, exportedType } from './api.ts';

const isRelative = (specifier: string): boolean => /^\.{0,2}(\/|$)/.test(specifier);
/** `./kafka/index.ts` becomes `./kafka`. The look-behind keeps a bare `/index` from becoming empty. */
const withoutExtension = (path: string): string =>
  path.replace(/(\.d)?\.[cm]?[jt]sx?$/, '').replace(/(?<=.)\/index$/, '');
const normalised = (path: string): string => withoutExtension(path.split(win32.sep).join(posix.sep));

/** Only `*` and `**` have a meaning in a key. */
function matches(name: string, key: string): boolean {
  const { minimatch, escape } = loadLibrary('minimatch');
  const pattern = withoutExtension(key).replaceAll(/[^*]+/g, (text) => escape(text));
  return minimatch(name, pattern, { dot: true, nobrace: true, nocomment: true, nonegate: true });
}

export function findWrapper(
  { modules }: Settings,
  specifier: string,
  file: string,
  cwd: string,
): WrapperModule | undefined {
  if (modules.length === 0) return undefined;
  const name = isRelative(specifier)
    ? normalised(resolve(file, '..', specifier))
    : withoutExtension(specifier);
  return modules.find(({ key }) => {
    if (key.includes('*')) return matches(name, key);
    return isRelative(key)
      ? isRelative(specifier) && normalised(resolve(cwd, key)) === name
      : specifier === key;
  });
}

function kindShape({ client, shape }: WrapperModule, kind: ValueKind): Shape {
  const found = clientShape(client, typeOfKind(client, shape, kind) ?? 'other');
  return found.is === 'client' && /(^|\.)transaction$/i.test(kind)
    ? { ...found, isInTransaction: true }
    : found;
}

function membersShape(
  wrapper: WrapperModule,
  members: Iterable<readonly [string, ExportSetting]>,
): Extract<Shape, { is: 'object' }> {
  const fields = new Map<string, LazyShape>();
  for (const [name, setting] of members) {
    const shape = exportShape(wrapper, setting);
    fields.set(name, () => shape);
  }
  return { is: 'object', fields };
}

function exportShape(wrapper: WrapperModule, setting: ExportSetting): Shape | undefined {
  if ('type' in setting) return undefined;
  if ('is' in setting) return kindShape(wrapper, setting.is);
  if ('passes' in setting) {
    return { is: 'function', role: 'passes', returns: () => kindShape(wrapper, setting.passes) };
  }
  if ('class' in setting) {
    const instance = membersShape(wrapper, Object.entries(setting.class.members));
    return { is: 'function', returns: () => instance };
  }
  const value = kindShape(wrapper, 'returns' in setting ? setting.returns : setting.resolves);
  const result: Shape = 'returns' in setting ? value : { is: 'promise', item: () => value };
  return {
    is: 'function',
    returns: () => result,
    ...(value.is === 'client' && value.isInTransaction && { role: 'begins' }),
  };
}

/** The shape of a wrapper's module. A name that it does not declare is the client's. */
export const wrapperShape = oncePer((wrapper: WrapperModule): Shape => {
  const rest = clientShape(wrapper.client, wrapper.shape.namespace);
  return wrapper.exports.size === 0 ? rest : { ...membersShape(wrapper, wrapper.exports), rest };
});

export function wrapperType(wrapper: WrapperModule, path: readonly string[]): Shape | undefined {
  const [name = ''] = path;
  const setting = wrapper.exports.get(name);
  if (!setting) return exportedType(wrapper.client, wrapper.shape, path);
  if ('type' in setting) return kindShape(wrapper, setting.type);
  const shape = wrapperShape(wrapper);
  const constructor = shape.is === 'object' ? shape.fields.get(name)?.() : undefined;
  return 'class' in setting && constructor?.is === 'function' ? constructor.returns() : undefined;
}
