import { createRequire } from 'node:module';

/** The part of typescript-eslint's parser that is used. */
export interface TypeScriptParser {
  readonly meta: { readonly name: string };
  parseForESLint(text: string, options: object): { ast: unknown };
}

const require = createRequire(import.meta.url);

/** The package's own copy, which has its own TypeScript. It also exports typescript-estree's `parse`. */
export const loadOwnParser = (): TypeScriptParser => require('#vendor/typescript-parser') as TypeScriptParser;

/** No parser knows `import source codec from …`, so it is read as a default import at the same offsets. */
export const withoutSourcePhase = (text: string): string =>
  text.replace(/^(import +)source(?= +[\w$]+ +from\b)/gm, '$1      ');

/** A parser for TypeScript that needs nothing from the project. It is loaded when it first parses. */
export const typescriptParser: TypeScriptParser = {
  meta: { name: 'kafka-transactions/typescript-parser' },
  parseForESLint: (text, options) => loadOwnParser().parseForESLint(withoutSourcePhase(text), options),
};
