import { describe, expect, it } from 'vitest';
import { DoubtReason, withDoubt } from '../../../../src/analysis/domain/doubts.ts';
import {
  joinErrors,
  newError,
  APPLICATION_ERROR,
  variantsOf,
  type ErrorRecord,
  type ErrorOrigin,
  type Reaction,
} from '../../../../src/analysis/domain/errors.ts';
import { Values } from '../../../../src/analysis/domain/values.ts';
import { newSite } from './new-site.ts';

const [site, test] = [newSite(), newSite()];
const yes = withDoubt(undefined, test, DoubtReason.ErrorTest, true);
const no = withDoubt(undefined, test, DoubtReason.ErrorTest, false);
const RAISED = newError(APPLICATION_ERROR, new Values().term('global', [], { name: 'producer' }), {
  site,
  call: undefined,
  begin: undefined,
  mask: 0b11n,
  payloads: [],
});

const errorWith = (parts: Partial<ErrorOrigin>): ErrorRecord => ({
  ...RAISED,
  origins: RAISED.origins.map((fault) => ({ ...fault, ...parts })),
});
const reaction = (key: string): Reaction => ({
  kind: 'call',
  site,
  key,
  callee: undefined,
  value: undefined,
});

/** The variants of an error under each doubt. */
const masksOf = ({ origins }: ErrorRecord): [unknown, bigint][] =>
  origins.map(({ doubt, mask }) => [doubt?.side ?? 'certain', mask]);

describe('joinErrors', () => {
  it('gives the first record itself if the second adds nothing', () => {
    expect(joinErrors(RAISED, errorWith({ mask: 0b01n }))).toBe(RAISED);
    expect(joinErrors(RAISED, errorWith({ doubt: yes }))).toBe(RAISED);
  });

  it('unites the variants of one origin', () => {
    const joined = joinErrors(errorWith({ mask: 0b01n }), errorWith({ mask: 0b10n }));

    expect(masksOf(joined)).toEqual([['certain', 0b11n]]);
  });

  it.each<[string, Partial<ErrorOrigin>]>([
    ['origin', { site: newSite() }],
    ['handler', { handler: newSite() }],
    ['having a reaction', { reactions: [reaction('notify')] }],
  ])('keeps faults apart that differ in %s', (_, parts) => {
    const joined = joinErrors(RAISED, errorWith({ ...parts, mask: 0b110n }));

    expect(joined.origins.map(({ mask }) => mask)).toEqual([0b11n, 0b110n]);
    expect(variantsOf(joined)).toBe(0b111n);
  });

  it('keeps a variant only under its weakest doubt', () => {
    expect(masksOf(joinErrors(errorWith({ doubt: yes }), errorWith({ mask: 0b01n })))).toEqual([
      [true, 0b10n],
      ['certain', 0b01n],
    ]);
  });

  it('is certain of just the variants that took both sides of a branch', () => {
    const joined = joinErrors(
      errorWith({ doubt: yes, mask: 0b011n }),
      errorWith({ doubt: no, mask: 0b110n }),
    );

    expect(masksOf(joined)).toEqual([
      [true, 0b001n],
      [false, 0b100n],
      ['certain', 0b010n],
    ]);
  });

  it('keeps the reactions of both sides', () => {
    const { origins } = joinErrors(
      errorWith({ doubt: yes, reactions: [reaction('a')] }),
      errorWith({ doubt: no, reactions: [reaction('b')] }),
    );

    expect(origins.map(({ reactions }) => reactions.map(({ key }) => key).sort())).toEqual([['a', 'b']]);
  });

  it('stays in doubt if only one side has reacted', () => {
    const joined = joinErrors(
      errorWith({ doubt: yes, reactions: [reaction('a')] }),
      errorWith({ doubt: no }),
    );

    expect(masksOf(joined)).toEqual([
      [true, 0b11n],
      [false, 0b11n],
    ]);
  });
});
