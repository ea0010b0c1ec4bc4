import { sameNames, type Library } from './library.ts';

/**
 * hono 4.13, helper/factory/index.js. The presets `hono/tiny` and `hono/quick` differ only in their router.
 */
export const HONO: Library = {
  source: `
function Hono(options) {
  const Application = libraryValue('hono:Hono');
  return new Application(options);
}
function createFactory(init) {
  return {
    // Any other method, such as defineMiddleware(), is unknown code.
    ...libraryValue('hono/factory:Factory'),
    createApp(options) {
      const app = Hono(options);
      init?.initApp?.(app);
      return app;
    },
    createMiddleware: (middleware) => middleware,
    createHandlers: (...handlers) => handlers,
  };
}
`,
  exports: {
    ...sameNames('hono/tiny:', ['Hono']),
    ...sameNames('hono/quick:', ['Hono']),
    ...sameNames('hono/factory:', ['createFactory']),
  },
  isParallel: true,
};
