/** The code by which `./main` gets some names from `./moved`, perhaps through `./barrel`. */
export type Link = (names: readonly string[]) => { exports: string; imports: string; barrel?: string };

/** Fills in `$` for each name. */
const each = (names: readonly string[], template: string, separator = ', '): string =>
  names.map((name) => template.replaceAll('$', () => name)).join(separator);

export const NAMED: Link = (names) => ({
  exports: `export { ${names.join()} };`,
  imports: `import { ${names.join()} } from './moved';`,
});

/** The names are members of an exported `api`, under other names. */
const members =
  (define: (names: readonly string[]) => string): Link =>
  (names) => ({
    exports: `${define(names)} export { api_ };`,
    imports: `import { api_ } from './moved'; const ${each(names, '$ = api_.$_')};`,
  });

const required =
  (define: (names: readonly string[]) => string): Link =>
  (names) => ({ exports: define(names), imports: `const { ${each(names, '$_: $')} } = require('./moved');` });

export const LINKS: Readonly<Record<string, Link>> = {
  'a renamed require': required((names) => `module.exports = { ${each(names, '$_: $')} };`),
  'properties of exports': required((names) => each(names, 'exports.$_ = $;', '')),
  'defined properties of exports': required((names) =>
    each(names, "Object.defineProperty(exports, '$_', { get: () => $ });", ''),
  ),
  'a CommonJS barrel': (names) => ({
    exports: `module.exports = { ${names.join()} };`,
    barrel: `module.exports = { ${each(names, "$_: require('./moved').$")} };`,
    imports: `const { ${each(names, '$_: $')} } = require('./barrel');`,
  }),
  'an ES barrel of CommonJS': (names) => ({
    exports: `module.exports = { ${names.join()} };`,
    barrel: "export * from './moved';",
    imports: `import { ${names.join()} } from './barrel';`,
  }),
  'await import()': (names) => ({
    exports: `export { ${each(names, '$ as $_')} };`,
    imports: `const { ${each(names, '$_: $')} } = await import(\`./moved\`);`,
  }),
  'a function that imports on demand': (names) => ({
    exports: NAMED(names).exports,
    barrel: `export async function load_() { const all = await import('./moved'); return { ${each(names, '$_: all.$')} }; }`,
    imports: `import { load_ } from './barrel'; const { ${each(names, '$_: $')} } = await load_();`,
  }),
  'assigned properties': members((names) => `const api_ = {}; ${each(names, 'api_.$_ = $;', '')}`),
  'class fields': members((names) => `class Api_ { ${each(names, '$_ = $;', '')} } const api_ = new Api_();`),
};
