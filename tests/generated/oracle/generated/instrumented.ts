import type { GeneratedProgram } from './program-text.ts';

/** The statement that throws the application's own error. */
export const THROW_OWN_ERROR = `throw new Error('the application');`;

const escaped = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);

/** Adds hooks for calls, flags, items and error tests to a program, keeping its line numbers. */
export function instrumentedText({ text, tests }: Pick<GeneratedProgram, 'text' | 'tests'>): string {
  const calls = /\b(tx|producer)\.(\w+)\(/g;
  const lines = text.split('\n').map((line, at) => {
    let hooked = line
      .replaceAll(THROW_OWN_ERROR, 'throw oracle.ownError();')
      .replaceAll(calls, (_, receiver: string, name: string) => `oracle.at(${at + 1}, ${receiver}).${name}(`)
      .replaceAll(/\b(if|switch) \((!?)(a|b|kind)\b/g, `$1 ($2oracle.flag('$3')`)
      .replaceAll(/\bswitch \((\w+)(\??\.[\w.?]+)\)/g, 'switch (oracle.switched($1)$2)')
      .replaceAll(/\bof items\b|\bitems(?=\.)/g, (found) => found.replace('items', 'oracle.items()'));
    for (const [index, pattern] of patternsOf(tests).entries()) {
      hooked = hooked.replaceAll(pattern, `oracle.test(${index}, $1)`);
    }
    return hooked;
  });
  return `const oracle = require('oracle'); ${lines.join('\n')}`;
}

const patternsOf = (tests: readonly string[]): RegExp[] =>
  tests.map((test) => new RegExp(escaped(test).replace(/\be\b/, String.raw`\b([A-Za-z]\w*)\b`), 'g'));
