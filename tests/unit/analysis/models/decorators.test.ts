import { describe, expect, it } from 'vitest';
import { projectRulesIn } from '../../../harness/reports.ts';

describe.each([
  ['legacy', '(target, key, descriptor) => { const method = descriptor.value; descriptor.value = WRAPPER; }'],
  ['standard', '(method, context) => WRAPPER'],
])('a %s decorator of the project', (_, decorator) => {
  const service = (recovery: string): string => `import type { Transaction } from 'kafkajs';
    const decorated = ${decorator.replace('WRAPPER', `function (...args) { return method.apply(this, args)${recovery}; }`)};
    export class Log { @decorated async append(tx: Transaction, record) { await tx.send(record); } }`;

  it('is applied', () => {
    expect(projectRulesIn(service('.catch(() => method.apply(this, args))'), 'a.ts')).toEqual([
      'no-transactional-send-retry',
    ]);
    expect(projectRulesIn(service(''), 'a.ts')).toEqual([]);
  });
});
