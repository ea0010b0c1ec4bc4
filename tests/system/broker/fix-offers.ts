// The changes that the plugin offers for the services in fix-cases.ts.

import { messagesOf } from '../../harness/lint.ts';
import { FIX_CASES, LISTED_CASES, type FixCase } from './fix-cases.ts';
import type { Program } from './harness/program.ts';

export interface Offer {
  /** `autofix`, or the message id of a suggestion. */
  readonly kind: string;
  readonly before: Program;
  readonly after: Program;
}

export const programOf = (code: string): Program => ({ language: 'js', code });

export function offersFor({ rule, code, withCaller = (text) => text }: FixCase): Offer[] {
  return messagesOf(code, 'service.js')
    .filter(({ ruleId }) => ruleId === `kafka-transactions/${rule}`)
    .flatMap(({ fix, suggestions = [] }) => [...(fix ? [{ fix, messageId: 'autofix' }] : []), ...suggestions])
    .map(({ fix: { range, text }, messageId = '' }) => ({
      kind: messageId,
      before: programOf(withCaller(code)),
      after: programOf(withCaller(code.slice(0, range[0]) + text + code.slice(range[1]))),
    }));
}

export const OFFERS = [...FIX_CASES, ...LISTED_CASES].flatMap((one) =>
  offersFor(one).map((offer) => ({ ...one, ...offer })),
);
