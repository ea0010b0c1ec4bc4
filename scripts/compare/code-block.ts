/** A Markdown code block, with a longer fence than any in its lines. */
export function codeBlock(language: string, lines: readonly string[]): string {
  const text = lines.join('\n');
  let fence = '```';
  while (text.includes(fence)) fence += '`';
  return `${fence}${language}\n${text}\n${fence}\n`;
}
