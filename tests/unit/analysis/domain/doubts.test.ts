import { describe, expect, it } from 'vitest';
import {
  areOpposite,
  joinDoubts,
  nestingOf,
  DoubtReason,
  subsumes,
  withDoubt,
  type Doubt,
} from '../../../../src/analysis/domain/doubts.ts';
import type { Site } from '../../../../src/analysis/domain/sites.ts';
import { newSite } from './new-site.ts';

const [a, b] = [newSite(), newSite()];
const branch = (site: Site, side: boolean, outer?: Doubt): Doubt =>
  withDoubt(outer, site, DoubtReason.ErrorTest, side);

describe('withDoubt', () => {
  it('gives the same object for equal doubts', () => {
    expect(branch(b, true, branch(a, false))).toBe(branch(b, true, branch(a, false)));
    expect(branch(a, true)).not.toBe(branch(a, false));
  });

  it('nests a branch in the one around it, and has the reasons of both', () => {
    const inner = withDoubt(branch(a, true), b, DoubtReason.Progress, false);

    expect(nestingOf(inner).map(({ site }) => site.id)).toEqual([a.id, b.id]);
    expect(inner.reasons).toBe(DoubtReason.ErrorTest | DoubtReason.Progress);
  });

  it('does not grow when a loop passes a branch again', () => {
    const doubt = branch(b, true, branch(a, true));

    expect(branch(a, true, doubt)).toBe(doubt);
  });

  it('becomes permanent when a loop takes the other side of a test of the error', () => {
    const doubt = branch(a, true, branch(a, false));

    expect(doubt).toMatchObject({ site: a, side: undefined });
    expect(branch(a, false, doubt)).toBe(doubt);
  });

  it('makes one permanent doubt of all paths through deeply nested branches', () => {
    let paths: (Doubt | undefined)[] = [undefined];
    for (const site of [a, b, newSite(), newSite(), newSite()]) {
      paths = paths.flatMap((outer) => [branch(site, true, outer), branch(site, false, outer)]);
    }

    expect([...new Set(paths)].map((doubt) => [doubt?.site.id, doubt?.side])).toEqual([[a.id, undefined]]);
  });

  it('keeps the first permanent cause, and adds later reasons to it', () => {
    const doubt = branch(b, true, withDoubt(undefined, a, DoubtReason.Escape));

    expect(doubt.site).toBe(a);
    expect(doubt).toMatchObject({
      reason: DoubtReason.Escape,
      side: undefined,
      reasons: DoubtReason.Escape | DoubtReason.ErrorTest,
    });
  });
});

describe('joinDoubts', () => {
  it('drops a branch where its sides meet', () => {
    const outer = branch(a, true);

    expect(joinDoubts(outer, branch(a, false))).toBeUndefined();
    expect(joinDoubts(branch(b, true, outer), branch(b, false, outer))).toBe(outer);
  });

  it('keeps a doubt where the sides of different branches meet', () => {
    expect(joinDoubts(branch(a, true), branch(b, false))).toBe(branch(a, true));
    expect(areOpposite(branch(b, true, branch(a, true)), branch(b, false, branch(a, false)))).toBe(false);
  });

  it('never drops a permanent doubt by joining it with itself', () => {
    const escape = withDoubt(undefined, a, DoubtReason.Escape);

    expect(joinDoubts(escape, escape)).toBe(escape);
  });

  it.each([
    ['no doubt', undefined],
    ['the outer doubt', branch(a, true)],
  ])('prefers %s in either order', (_, weak) => {
    const strong = branch(b, true, branch(a, true));

    expect([subsumes(weak, strong), subsumes(strong, weak)]).toEqual([true, false]);
    expect(joinDoubts(weak, strong)).toBe(weak);
    expect(joinDoubts(strong, weak)).toBe(weak);
  });
});
