import type { TSESTree } from '@typescript-eslint/utils';
import { native, object, undefinedValue, unknown, type NativeValue, type Value } from './value.js';

/* What libraries build of functions and options without running anything: policies, and functions that retry or take turns. */

/** A method of an observable, a policy or a retry operation; undefined for any other owner. */
export function libraryMemberOf(owner: NativeValue, name: string): NativeValue | undefined {
  return /^(rxjs|cockatiel|operation)\./.test(owner.name)
    ? { ...owner, ...native(`${owner.name}.${name}`, owner.args) }
    : undefined;
}

/** Takes apart what {@link libraryMemberOf} gives; a library's own function has no method. */
export function methodOf(callee: NativeValue): { owner: NativeValue; method: string | undefined } {
  const parts = callee.name.split('.');
  return { owner: { ...callee, ...native(parts.slice(0, 2).join('.'), callee.args) }, method: parts[2] };
}

/** Options, with defaults for what they do not say. */
export function withDefaults(options: Value | undefined, defaults: Value | undefined): Value | undefined {
  if (!options || !defaults) return options ?? defaults;
  if (options.kind !== 'object' || defaults.kind !== 'object') return unknown('options');
  return object(
    options.text,
    new Map([...defaults.fields, ...options.fields]),
    options.open || defaults.open,
  );
}

/** Whether a call of a function may be one that {@link builtBy} knows. */
export const isBuilder = ({ name }: NativeValue): boolean =>
  /^(cockatiel\.|customize:|retry-decorator:|limiter$)/.test(name);

/** What a call builds; undefined where it runs something, or is not known. */
export function builtBy(
  callee: NativeValue,
  args: readonly Value[],
  at: TSESTree.CallExpression | TSESTree.NewExpression,
): Value | undefined {
  const { name } = callee;
  const [first = undefinedValue, second] = args;
  if (name === 'limiter') return native('limited');
  if (name.startsWith('customize:')) return native(name.slice('customize:'.length), args);
  if (name.startsWith('retry-decorator:'))
    return native(name.replace('retry-decorator', 'retried'), [
      first,
      withDefaults(second, callee.args[0]) ?? undefinedValue,
    ]);
  const { owner, method } = methodOf(callee);
  const filter = (kind: string): Value => ({ ...native(kind, args), at });
  switch (method ?? name) {
    case 'cockatiel.retry':
      return native('cockatiel.policy', args);
    case 'cockatiel.handleType':
    case 'cockatiel.handleWhen':
      return filter(name);
    case 'cockatiel.wrap': {
      const retry = args.find((policy) => policy.kind === 'native' && policy.name === 'cockatiel.policy');
      return retry?.kind === 'native' ? { ...retry, at } : undefined;
    }
    case 'orType':
      return native('cockatiel.either', [owner, filter('cockatiel.handleType')]);
    case 'orWhen':
      return native('cockatiel.either', [owner, filter('cockatiel.handleWhen')]);
    case 'dangerouslyUnref':
      return owner;
    default:
      return undefined;
  }
}

/** A function value as `util.promisify` gives it. */
export const promisified = (value: Value): Value | undefined =>
  value.kind === 'member' || value.kind === 'function'
    ? { ...value, promisified: true, key: `${value.key}!` }
    : undefined;
