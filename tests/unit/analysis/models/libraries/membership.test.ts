import { describe, expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, SWALLOWED } from '../../../../harness/main-rules.ts';
import { loadModel } from './load-model.ts';
import { exportOf, type Exported } from './real-package.ts';

describe("lodash's includes", () => {
  const { includes } = loadModel('lodash') as { includes: Exported };

  it.each([
    ['lodash', 'includes'],
    ['lodash/lodash.js', 'includes'],
    ['lodash/includes', 'default'],
    ['lodash/includes.js', 'default'],
    ['lodash-es', 'includes'],
    ['lodash-es/includes', 'default'],
    ['lodash-es/includes.js', 'default'],
  ])('is modelled if it comes from %s', async (specifier, name) => {
    // A bundler or a compiler adds the extension, but Node.js does not.
    const real = await exportOf(specifier.replace(/includes$/, 'includes.js'), name);
    const handler = "if (listed(['ProducerFencedException'], e.name)) throw e;";

    for (const collection of [['a'], ['b'], { key: 'a' }, 'bar', undefined]) {
      expect(includes(collection, 'a')).toBe(real(collection, 'a'));
    }
    expect(
      mainRulesIn(`import { ${name} as listed } from '${specifier}'; ${javaTransaction(handler)}`),
    ).toEqual([SWALLOWED]);
  });

  it('is unknown code if it comes from lodash/fp, which takes its arguments in reverse', async () => {
    const handler = "if (listed('ProducerFencedException', [e.name])) throw e;";

    expect((await exportOf('lodash/fp/includes.js', 'default'))('a', ['a', 'b'])).toBe(true);
    expect(mainRulesIn(`import listed from 'lodash/fp/includes.js'; ${javaTransaction(handler)}`)).toEqual(
      [],
    );
  });
});
