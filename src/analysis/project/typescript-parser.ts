import { createRequire } from 'node:module';

/** The part of typescript-eslint's parser that is used. */
export interface TypeScriptParser {
  readonly meta: { readonly name: string };
  parseForESLint(text: string, options: object): { ast: unknown };
}

const require = createRequire(import.meta.url);

interface VendoredParser extends TypeScriptParser {
  parse(text: string, options: object): unknown;
}

/** The package's own copy, which has its own TypeScript. */
const load = (): VendoredParser => require('#vendor/typescript-parser') as VendoredParser;

/** A parser for TypeScript that needs nothing from the project. It is loaded when it first parses. */
export const typescriptParser: TypeScriptParser = {
  meta: { name: 'kafka-transactions/typescript-parser' },
  parseForESLint: (text, options) => load().parseForESLint(text, options),
};

/** Gives the same tree without tokens and scopes, which only the linter needs. */
export const typescriptTreeParser: Pick<VendoredParser, 'parse'> = {
  parse: (text, options) => load().parse(text, options),
};
