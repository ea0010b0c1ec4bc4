import type { Source } from '../candidate.ts';
import { ChangedText, isConsistent, isKept, replaced, type Change } from './change.ts';
import { isFirstOnLine, layoutOf, lineStart } from './layout.ts';

/**
 * If a change removes the brace of `} // end of the retry`, the comment would join the code before it. This
 * adds the line break that keeps it on a line of its own.
 */
export function withCommentsOnOwnLines(source: Source, change: Change): Change {
  const breaks = source.getAllComments().flatMap((comment) => {
    const [start] = comment.range;
    const brace = source.getTokenBefore(comment, { includeComments: true });
    if (brace?.value !== '}' || isFirstOnLine(source, start) || isKept(brace, change)) return [];

    const from = lineStart(source, start);
    const line = source.getTokensBefore(comment, ({ range }) => range[0] >= from);
    if (line.some((token) => isKept(token, change)) || !isKept(comment, change)) return [];

    // In the changed text, does any code stand before the comment on its line?
    const earlier = change.filter(({ range }) => range[1] <= start);
    const { text } = new ChangedText(source.text.slice(0, start), earlier);
    const [, indent = '', code = ''] = /^([\t ]*)(.*)$/.exec(text.slice(text.lastIndexOf('\n') + 1)) ?? [];
    return code === '' ? [] : replaced([brace.range[1], start], layoutOf(source).newline + indent);
  });
  return breaks.length > 0 && isConsistent([...change, ...breaks]) ? [...change, ...breaks] : change;
}
