/* Splits a source text into tokens, without parsing it. */
import jsTokens from 'js-tokens';

export interface Token {
  readonly kind: 'word' | 'string' | 'comment' | 'other';
  readonly text: string;
  readonly start: number;
}

const KINDS: Readonly<Record<string, Token['kind'] | undefined>> = {
  IdentifierName: 'word',
  PrivateIdentifier: 'word',
  StringLiteral: 'string',
  NoSubstitutionTemplate: 'string',
  MultiLineComment: 'comment',
  SingleLineComment: 'comment',
};

/**
 * The tokens of a text, without white space. They end early at a literal of several megabytes, which is too
 * much for the lexer.
 */
export function* tokensOf(source: string): Generator<Token> {
  let start = 0;
  try {
    for (const { type, value: text } of jsTokens(source)) {
      if (type !== 'WhiteSpace' && type !== 'LineTerminatorSequence') {
        yield { kind: KINDS[type] ?? 'other', text, start };
      }
      start += text.length;
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
}
