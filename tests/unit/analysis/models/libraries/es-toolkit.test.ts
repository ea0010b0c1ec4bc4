import { expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, RESEND } from '../../../../harness/main-rules.ts';
import { exportOf } from './real-package.ts';

it.each([
  ...['merge', 'mergeWith', 'assign', 'assignWith', 'assignIn', 'extend', 'defaults'].map((name) => [
    'lodash',
    name,
  ]),
  ['lodash-es/merge.js', 'default'],
  ['underscore', 'extend'],
  ['underscore', 'defaults'],
  ['es-toolkit', 'merge'],
  ['es-toolkit', 'toMerged'],
  ['es-toolkit/compat', 'assign'],
])("%s's %s overrides a default if the real function does", async (specifier = '', name = '') => {
  const config = { isRetried: false };
  (await exportOf(specifier, name))(config, { isRetried: true });
  const code = `import { ${name} as combine } from '${specifier}';
    const config = { isRetried: false }; combine(config, JSON.parse(process.env.OPTIONS));
    ${javaTransaction('if (!config.isRetried) throw e; await producer.send(record);')}`;

  expect(mainRulesIn(code).includes(RESEND)).toBe(config.isRetried);
});
