import { describe, expect, it } from 'vitest';
import { withoutCommentLines } from '../../../../src/analysis/project/scan.ts';

describe('the code of a text', () => {
  it.each([
    ['a glob in a template', 'const paths = `\n  /**\n`;\nwanted();\n/** The end. */'],
    ['a glob in a nested template', 'const paths = `${all ? `\n/* \n` : ""}`;\nwanted();\n/* The end. */'],
    ['a URL that ends a template', 'const url = `https:\n//host`; wanted();'],
    ['a URL with a substitution', 'const url = `https:\n//${wanted()}\n`;'],
    ['an escaped backtick', 'const text = `\n/* \\`a\n`; wanted(); /* The end. */'],
    ['a continued string', "const paths = '\\\n/** ';\nwanted();\n/** The end. */"],
    ['an empty comment', '/**/\nwanted();\n/** The end. */'],
  ])('keeps what follows %s', (_, text) => {
    expect(withoutCommentLines(text)).toContain('wanted()');
  });

  it.each(['// unwanted', '/** Calls `unwanted`. */', '/*\n * `.unwanted` gives `${a}`.\n */'])(
    'lacks the comment %j after a template',
    (comment) => {
      expect(withoutCommentLines(`const a = \`b\`;\n${comment}\n`)).toBe('const a = `b`;\n\n');
    },
  );
});
