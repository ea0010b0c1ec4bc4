// Checks that fixes.broker.ts has a case for each change. This needs no broker, so `npm test` runs it.

import { describe, expect, it } from 'vitest';
import { FIX_KINDS, titleOf, type FixKind } from '../../../src/fixes/fix-kinds.ts';
import { rules } from '../../../src/rules/index.ts';
import {
  AUTOFIX_CASES,
  CALLED_RESEND_CASES,
  FIX_CASES,
  UNSUPPORTED_CASES,
  WITHHELD_CASES,
} from './fix-cases.ts';
import { OFFERS, offersFor } from './fix-offers.ts';

describe('the cases', () => {
  it.for(FIX_CASES)('get an offer: $rule, $name', (one) => {
    expect(OFFERS.filter(({ code }) => code === one.code)).not.toEqual([]);
  });

  it.for(AUTOFIX_CASES)('get an autofix: $profile, $name', (one) => {
    expect(offersFor(one).map(({ kind }) => kind)).toContain('autofix');
  });

  it.for(CALLED_RESEND_CASES)('get only a suggestion: $profile, $name', (one) => {
    expect(offersFor(one).map(({ kind }) => kind)).toEqual(['sendOnce']);
  });

  it.for([...WITHHELD_CASES, ...UNSUPPORTED_CASES])('get no offer: $rule, $name', (one) => {
    expect(offersFor(one)).toEqual([]);
  });

  it.each([...new Set(FIX_CASES.map(({ rule }) => rule))])('cover every suggestion of %s', (rule) => {
    const { messages } = rules[rule as keyof typeof rules].meta;
    // No Node.js client gets the restart, so tests/generated/oracle/offers/restart.test.ts runs it with a
    // fake one.
    const suggestions = (Object.keys(FIX_KINDS) as FixKind[]).filter(
      (kind) => messages[kind] === titleOf(kind) && kind !== 'restart',
    );
    const kinds = OFFERS.filter((offer) => offer.rule === rule).map(({ kind }) => kind);

    expect(kinds).toEqual(expect.arrayContaining(suggestions));
  });
});
