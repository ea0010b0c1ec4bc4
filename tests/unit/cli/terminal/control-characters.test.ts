import type { Nodes } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { toString } from 'mdast-util-to-string';
import { describe, expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const CONTROLS = /(?!\n)[\p{Cc}\p{Bidi_Control}]/u;
const FILE = 'a\u001B[2J\n# *b* <i>&amp;.js';
const NAME = 'run\u001B]0;title\u0007\u009B\u202E\n# [c](d)';

const program = (compared: string): string => `import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });
export const jobs = {
  async ${JSON.stringify(NAME)}() {
    const tx = await producer.transaction();
    try {
      await tx.commit('\u001B\`\`<b>');
    } catch (error) {
      if (error.type === ${JSON.stringify(compared)}) return;
      throw error;
    }
  },
};
`;

async function output(options: readonly string[], compared = 'A\u001B[31m'): Promise<string> {
  const { out, err } = await invoked(['map', ...options, '.'], project({ [FILE]: program(compared) }));
  expect(err).toBe('');
  return out;
}

const nodesOf = (node: Nodes): Nodes[] => [
  node,
  ...('children' in node ? node.children.flatMap(nodesOf) : []),
];

describe('text from the mapped files', () => {
  it.each([[[]], [['--rows']], [['--markdown']], [['--html']], [['--json']]])(
    'has no control characters with %j',
    async (options) => {
      const out = await output(options);

      expect(out).toContain('no-dead-error-check');
      expect(out).not.toMatch(CONTROLS);
      expect(out).not.toMatch(/^# [*[]/m);
    },
  );

  it('shows control characters as escapes in a terminal', async () => {
    expect(await output([])).toContain('a\\u001B[2J\\u000A# *b* <i>&amp;.js:5\n');
  });

  it('parses back from JSON unchanged', async () => {
    expect(JSON.parse(await output(['--json']))).toMatchObject({
      files: [{ file: FILE, tables: [{ within: NAME }] }],
    });
  });

  it.each([
    '`\n\n# heading\n<img src=x>\n',
    '``<img src=x>`',
    '`a``<img src=x>``b`',
    '\\`<img src=x> [a](b) *c*',
  ])('adds no markup to Markdown where the code compares with %j', async (compared) => {
    const nodes = nodesOf(fromMarkdown(await output(['--markdown'], compared)));
    const textsOf = (...types: string[]): string[] =>
      nodes.filter(({ type }) => types.includes(type)).map((node) => toString(node));

    expect(textsOf('listItem').join()).toContain('<img src=x>');
    expect(new Set(textsOf('html'))).toEqual(new Set(['<br>']));
    expect(textsOf('link', 'image', 'emphasis')).toEqual([]);
    expect(textsOf('heading')).toEqual([
      'Handling of transaction errors',
      'a\\u001B[2J\\u000A# *b* <i>&amp;.js',
      'Line 5: transaction begun in run\\u001B]0;title\\u0007\\u009B\\u202E\\u000A# [c](d) (kafkajs)',
      'Also reported',
    ]);
  });

  it('adds no markup to HTML', async () => {
    expect(await output(['--html'], '`<img src=x>')).not.toMatch(/<i>|<img/);
  });

  it.each([['.'], ['missing\u001B.js']])(
    'has no control characters in the errors of map %j',
    async (pattern) => {
      const { code, err } = await invoked(['map', pattern], project({ [FILE]: 'const \u001B' }));

      expect(code).toBe(2);
      expect(err).toContain('\\u001B');
      expect(err).not.toMatch(CONTROLS);
    },
  );
});
