// The code that a fix keeps has the same syntax tree in its new place.

import * as parser from '@typescript-eslint/parser';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  ChangedText,
  inserted,
  removed,
  replaced,
  type Change,
} from '../../../../src/fixes/editing/change.ts';
import { changesKeptCode } from '../../../../src/fixes/verification/kept-syntax.ts';
import type { Source } from '../../../../src/support/syntax/estree.ts';
import { lastSource, messagesOf } from '../../../harness/lint.ts';
import { IS_EXHAUSTIVE } from '../../../harness/thoroughness.ts';
import { afterFirstOffer } from '../../../harness/offered.ts';

const DEAD = "e.name === 'TransactionAbortableException'";
const ABORT = 'producer.abortTransaction()';

/** The start of an expression decides how its new place reads it, and its operator what it binds to. */
const expressions = fc
  .tuple(
    fc.constantFrom(
      '{ note }',
      '{ a: note }',
      '[note]',
      '(0, note)',
      '`${note}`',
      '-note',
      '/x/',
      'class {}',
      'note',
    ),
    fc.constantFrom(' ?? note', ' + note', ' && note', '[note]', '.at(note)', ' ? note : e'),
  )
  .map(([start, rest]) => start + rest);

const inCatch = (body: string): string =>
  `export async function drop(producer, note) {\n  try {\n    await ${ABORT}\n  } catch (e) {\n    ${body}\n  }\n}`;
const inCallback = (body: string): string =>
  `export const drop = (producer, note) => ${ABORT}.catch((e) => ${body})`;

const places = fc.constantFrom<(kept: string) => string>(
  (kept) => inCallback(`${DEAD} ? ${ABORT} : ${kept}`),
  (kept) => inCallback(`(${DEAD} ? ${ABORT} : ${kept})`),
  (kept) => inCallback(`!(${DEAD}) ? ${kept} : ${ABORT}`),
  (kept) => inCallback(`(${DEAD} ? ${ABORT} : ${kept}) || e`),
  (kept) => inCatch(`console.error(e)\n    ${DEAD} ? await ${ABORT} : ${kept}\n    throw e`),
  (kept) => inCatch(`console.error(e)\n    if (${DEAD}) await ${ABORT}\n    else (${kept})\n    throw e`),
  (kept) => inCatch(`console.error(e)\n    if (${DEAD}) { await ${ABORT} }\n    (${kept})\n    throw e`),
  (kept) => inCatch(`return ${DEAD}\n      ? ${ABORT}\n      : ${kept}`),
);

const withoutPositions = (node: unknown): string =>
  JSON.stringify(node, (key, value: unknown) => (key === 'range' || key === 'loc' ? undefined : value));

it('keeps the tree of any expression in any place, and still offers a fix', async () => {
  await fc.assert(
    fc.property(expressions, places, (expression, place) => {
      const code = place(expression);
      const [statement] = parser.parse(`(${expression})`).body;
      const tree = withoutPositions(statement && 'expression' in statement && statement.expression);
      const report = messagesOf(code, 'program.js').find(({ messageId }) => messageId === 'abortableTest');
      const fixed = afterFirstOffer(code, report);

      expect(fixed, code).toBeDefined();
      expect(withoutPositions(parser.parse(fixed ?? '', { sourceType: 'module' }).body), fixed).toContain(
        tree,
      );
    }),
    { seed: 1050, numRuns: IS_EXHAUSTIVE ? 1000 : 60 },
  );
});

function sourceOf(text: string): Source {
  messagesOf(text, 'program.ts', {});
  return lastSource();
}

/** A change at the first place that has a part of the text. */
type Edit = (range: [number, number]) => Change;
const remove: Edit = (range) => [removed(range)];
const prefix =
  (text: string): Edit =>
  ([start]) => [inserted(start, text)];
const suffix =
  (text: string): Edit =>
  ([, end]) => [inserted(end, text)];

it.each<[string, string, Edit, boolean]>([
  ['f(() => a ? b : { c: d })', 'a ? b : ', remove, true],
  ['f(() => a ? b : [c, d])', 'a ? b : ', remove, false],
  ['a()\nb ? c : [d].at(0)', 'b ? c : ', remove, true],
  ['a();\nb ? c : [d].at(0)', 'b ? c : ', remove, false],
  ['a()\nb ? c : /d/g', 'b ? c : ', remove, true],
  [
    'a * (b ? c : d + e)',
    '(b ? c : d + e)',
    (range) => [replaced(range, [range[1] - 6, range[1] - 1])],
    true,
  ],
  [
    'if (a) {if (b) c();} else e();',
    '{if (b) c();}',
    ([start, end]) => [removed([start, start + 1]), removed([end - 1, end])],
    true,
  ],
  ['a();\n(b).c()', '(b)', prefix('d()\n'), true],
  [
    '@Service()\nexport class A { constructor(@Named() private b: B) {} }\nc()',
    'c()',
    prefix('await '),
    false,
  ],
  ['a + b', 'a', prefix('await '), true],
  ['a()', 'a', prefix('await '), false],
  ['await a();', 'a()', suffix('\n  .catch(b)'), false],
  ['if (a) b(); // why', '// why', suffix('\nelse c();'), false],
])('judges a change of %j at %j', (text, part, edit, isChanged) => {
  const start = text.indexOf(part);
  const changed = new ChangedText(text, edit([start, start + part.length]));

  expect(changesKeptCode(sourceOf(text), sourceOf(changed.text), changed)).toBe(isChanged);
});
