import type { Library } from './library.js';

export const GENERIC_POOL: Library = {
  source: `
function createPool(factory) {
  const idle = [];
  const acquire = async () => await factory.create();
  const release = async (resource) => {
    idle.push(resource);
  };
  const destroy = async (resource) => {
    try {
      await factory.destroy(resource);
    } catch {}
  };
  async function use(fn) {
    const resource = await acquire();
    try {
      const result = await fn(resource);
      await release(resource);
      return result;
    } catch (error) {
      await destroy(resource);
      throw error;
    }
  }
  const wait = async () => {};
  return { acquire, release, destroy, use, drain: wait, clear: wait, ready: wait, start() {}, on() {} };
}
`,
  exports: { 'generic-pool:createPool': 'createPool' },
};
