import type { Verdict } from './handling-map.ts';

const WORST_FIRST: readonly Verdict[] = ['wrong', 'suppressed', 'open', 'right'];

export const worstOf = (items: readonly { readonly verdict: Verdict }[]): Verdict =>
  WORST_FIRST.find((worst) => items.some(({ verdict }) => verdict === worst)) ?? 'impossible';
