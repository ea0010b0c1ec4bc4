// Builds the page behind docs/images/editor.png: an example with ESLint's reports, styled like an editor.

import { ESLint, type Linter } from 'eslint';
import plugin from '../../src/index.ts';
import { root } from '../root.ts';

type LintMessage = Linter.LintMessage;

const FILE = 'src/publish.js';
const CODE = `// src/publish.js
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });

export async function publish(orders) {
  const transaction = await producer.transaction();
  try {
    const messages = orders.map((order) => ({ key: order.id, value: JSON.stringify(order) }));
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    if (error.type === 'PRODUCER_FENCED') process.exit(1);
    console.error('The orders were not published', error);
    await transaction.abort();
  }
}
`;

const escaped = (text: string) =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Syntax highlighting, sufficient for the example. */
const WORDS: readonly [string, RegExp][] = [
  ['comment', /\/\/.*/y],
  ['string', /'[^']*'/y],
  ['number', /\b\d+\b/y],
  ['control', /\b(?:import|from|export|try|catch|if|await|return)\b/y],
  ['keyword', /\b(?:const|async|function|new|true)\b/y],
  ['call', /\b\w+(?=\()/y],
  ['name', /\b[A-Za-z_]\w*\b/y],
];

/** The spans of a line, each with its token kind and whether a report underlines it. */
function coloured(text: string, isReported: (column: number) => boolean) {
  let html = '';
  let at = 0;
  while (at < text.length) {
    let length = 1;
    let kind = '';
    for (const [name, word] of WORDS) {
      word.lastIndex = at;
      const [match] = word.exec(text) ?? [];
      if (match !== undefined) {
        kind = name;
        length = match.length;
        break;
      }
    }
    const classes = [kind, isReported(at + 1) ? 'reported' : ''].filter(Boolean).join(' ');
    const part = escaped(text.slice(at, at + length));
    html += classes === '' ? part : `<span class="${classes}">${part}</span>`;
    at += length;
  }
  return html;
}

/** Whether a report underlines a position. */
function covers(message: LintMessage, line: number, column: number) {
  const { line: first, column: start, endLine = first, endColumn = start + 1 } = message;
  const isAfterStart = line > first || (line === first && column >= start);
  const isBeforeEnd = line < endLine || (line === endLine && column < endColumn);
  return isAfterStart && isBeforeEnd;
}

/**
 * The page.
 *
 * @returns HTML.
 */
export async function editorPage(): Promise<string> {
  const eslint = new ESLint({
    cwd: root,
    overrideConfigFile: true,
    overrideConfig: plugin.configs.recommended,
  });
  const [result] = await eslint.lintText(CODE, { filePath: FILE });
  const messages = result?.messages ?? [];
  const lines = CODE.trimEnd()
    .split('\n')
    .map((text, index) => {
      const line = index + 1;
      const html = coloured(text, (column) => messages.some((message) => covers(message, line, column)));
      return `<div class="line"><span class="number-of-line">${line}</span><code>${html}</code></div>`;
    });
  const problems = messages.map(
    ({ line, column, message, ruleId }) =>
      `<li><span class="mark">✕</span><span>${escaped(message)} <span class="rule">eslint(${ruleId ?? ''})</span> ` +
      `<span class="place">[Ln ${line}, Col ${column}]</span></span></li>`,
  );
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>${FILE}</title>
<style>
body { margin: 0; width: 1080px; background: #1f1f1f; color: #d4d4d4; font: 14px/1.5 'DejaVu Sans', sans-serif; }
.tab { display: inline-block; padding: 8px 16px; border-top: 2px solid #0078d4; background: #1f1f1f; color: #f88070; }
.tabs, .head { background: #181818; }
.code { padding: 8px 0 14px; font: 14px/1.55 'DejaVu Sans Mono', monospace; }
.line { display: flex; }
.number-of-line { width: 44px; padding-right: 22px; text-align: right; color: #8a8a8a; }
code { font: inherit; white-space: pre; }
.comment { color: #6a9955; } .string { color: #ce9178; } .number { color: #b5cea8; }
.control { color: #c586c0; } .keyword { color: #569cd6; } .call { color: #dcdcaa; } .name { color: #9cdcfe; }
.reported { text-decoration: underline wavy #f14c4c 1px; text-underline-offset: 4px; }
.head { padding: 8px 16px; border-top: 1px solid #3c3c3c; font-size: 12px; letter-spacing: 0.04em; }
.head b { border-bottom: 1px solid #0078d4; padding-bottom: 4px; }
.count { background: #4d4d4d; border-radius: 9px; padding: 1px 7px; margin-left: 6px; }
ul { list-style: none; margin: 0; padding: 8px 16px 12px; font-size: 13px; }
li { display: flex; gap: 8px; padding: 3px 0; }
.mark { color: #f14c4c; } .rule { color: #4daafc; } .place { color: #9d9d9d; }
p { margin: 0; padding: 8px 16px; background: #181818; color: #9d9d9d; font-size: 12px; border-top: 1px solid #3c3c3c; }
</style>
<div class="tabs"><span class="tab">publish.js</span></div>
<div class="code">
${lines.join('\n')}
</div>
<div class="head"><b>PROBLEMS</b><span class="count">${messages.length}</span></div>
<ul>
${problems.join('\n')}
</ul>
<p>A rendering in the manner of the editor, made from what ESLint reports of this file.</p>
</html>
`;
}
