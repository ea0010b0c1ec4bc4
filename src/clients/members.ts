/* The building blocks of the profiles' types. */
import type { Operation } from '../taxonomy/index.ts';
import type { CallStyle, Member, MethodMember } from './profile.ts';

const methodIn =
  (style: CallStyle) =>
  (operation?: Operation, returns?: string): MethodMember => ({
    is: 'method',
    style,
    ...(operation && { operation }),
    ...(returns && { returns }),
  });

export const promise = methodIn('promise');
export const callback = methodIn('callback');
export const either = methodIn('either');
export const sync: MethodMember = { is: 'method', style: 'sync' };
export const other = { is: 'value', type: 'other' } as const;

export const errorClassesOf = (classes: object): Readonly<Record<string, Member>> =>
  Object.fromEntries(Object.keys(classes).map((name) => [name, { is: 'error-class', name }]));
