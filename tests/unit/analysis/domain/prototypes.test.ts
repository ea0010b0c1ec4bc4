import { describe, expect, it } from 'vitest';
import { KAFKAJS } from '../../../harness/twins.ts';
import { rulesIn } from '../../../harness/lint.ts';

/** Each makes a class `Service` whose base is, for the analysis, that class itself. */
const MIXINS = {
  'a loop': 'let Service = Base; for (const plugin of process.argv) Service = withPlugin(Service, plugin);',
  'a loop over a known list': 'let Service = Base; for (const n of [1, 2, 3]) Service = withPlugin(Service);',
  '`reduce`': 'const Service = [withPlugin, withPlugin].reduce((Class, mixin) => mixin(Class), Base);',
  'a recursion':
    'const apply = (Class, n) => (n > 0 ? apply(withPlugin(Class), n - 1) : Class); const Service = apply(Base, 3);',
};

/** Each walks the prototypes in another place. */
const USES = [
  'service.log(record);',
  'service.missing?.(); Service.create?.();',
  'service.level = 1;',
  'if (service instanceof Base) console.log(record);',
  'if (service instanceof Error) return;',
  'service.send(record); service.commitTransaction?.();',
  'Object.assign(service, record);',
  'Object.setPrototypeOf(service, Base.prototype);',
  '[record].forEach(() => service.log(record));',
];

describe.each(Object.entries(MIXINS))('a mixin that is applied by %s', (_, mixin) => {
  it.each(USES)('hides no report after `%s`', (use) => {
    const program = `${KAFKAJS}
      class Base { log(text) { console.log(text); } }
      const withPlugin = (Class) => class extends Class { constructor() { super(); this.level = 0; } };
      ${mixin}
      export const service = new Service();
      export class Publisher extends Service {
        async publish(record) {
          ${use}
          const producer = make();
          try {
            await producer.connect();
            const tx = await producer.transaction();
            await tx.send(record).catch(() => tx.send(record));
            await tx.commit();
          } finally {
            await producer.disconnect();
          }
        }
      }`;

    expect(rulesIn(program)).toEqual(['no-transactional-send-retry']);
  });
});
