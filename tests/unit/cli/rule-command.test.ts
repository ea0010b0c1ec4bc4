import { describe, expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { invoked } from '../../harness/invoked.ts';

describe('kafka-transactions rule', () => {
  it('lists the rules', async () => {
    expect((await invoked(['rule'], '.')).out.match(/^\S+/gm)).toEqual(Object.keys(plugin.rules));
  });

  it.each(['no-futile-retry', 'kafka-transactions/no-futile-retry'])(
    'prints the page of %s',
    async (name) => {
      const { out } = await invoked(['rule', name], '.');

      expect(out).toMatch(/^# kafka-transactions\/no-futile-retry\n[^]*## Incorrect[^]*## Why/);
      expect(out).not.toContain('<!--');
    },
  );

  it('refuses a name that is not a rule', async () => {
    const { code, err } = await invoked(['rule', '../limits'], '.');

    expect([code, err]).toEqual([2, expect.stringContaining("There is no rule '../limits'.")]);
  });
});
