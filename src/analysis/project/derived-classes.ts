/* Reads the heritage of a text's classes from its tokens. */
import { spellingOf } from './spelling.ts';
import { copyOf } from './scan.ts';
import { tokensOf } from './tokens.ts';

export interface DerivedClass {
  readonly name: string;
  /** The names after `extends` and `implements`, without type arguments. */
  readonly bases: readonly string[];
  /** Whether the code up to the next class may begin a Kafka transaction. */
  readonly isKafkaLike: boolean;
}

/** The words outside of all brackets, up to the body of the class. */
function wordsBeforeBody(code: string): string[] {
  const words: string[] = [];
  let depth = 0;
  for (const { kind, text } of tokensOf(code)) {
    if (depth === 0 && text === '{') break;
    if (/^[<({]+$/.test(text)) depth += text.length;
    else if (/^[>)}]+$/.test(text)) depth -= text.length;
    else if (depth === 0 && kind === 'word') words.push(copyOf(text));
  }
  return words;
}

/**
 * The classes that extend or implement something and are not abstract. The text is split at each `class` that
 * starts a declaration: a name follows, and then `<`, `{`, a comment, `extends` or `implements`.
 */
export const derivedClassesIn = (code: string): DerivedClass[] =>
  code
    .split(/\bclass(?<!abstract class)\s+(?=[\w$]+\s*(?:[<{/]|extends\b|implements\b))/)
    .slice(1)
    .flatMap((part) => {
      // The words are `Orders extends Base`, so the second one is the keyword.
      const [name = '', , ...bases] = wordsBeforeBody(part);
      return bases.length > 0 ? { name, bases, isKafkaLike: spellingOf(part).isKafkaLike } : [];
    });
