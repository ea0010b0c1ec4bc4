import { withVisibleControls } from './control-characters.ts';

/**
 * Breaks a text into lines, cutting words that are longer than a line. All text from the user's files passes
 * through here, so this is where its control characters are made visible.
 */
export function wrappedLines(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const given of withVisibleControls(text).split(' ')) {
    let word = given;
    if (line !== '' && line.length + 1 + word.length > width) {
      const room = width - line.length - 1;
      // A word that fits on no line starts on this one, if it has a natural break in the room left.
      const cut = word.length > width && room > 3 ? breakIn(word, room) : 0;
      if (isBreak(word, cut)) {
        line = `${line} ${word.slice(0, cut)}`;
        word = word.slice(cut);
      }
      lines.push(line);
      line = '';
    }
    while (word.length > width) {
      const cut = breakIn(word, width);
      lines.push(word.slice(0, cut));
      word = word.slice(cut);
    }
    line = line === '' ? word : `${line} ${word}`;
  }
  lines.push(line);
  return lines;
}

/** Whether a word has a natural break at an index. */
const isBreak = (word: string, at: number): boolean =>
  at > 0 && at < word.length && (/[/.-]/.test(word[at - 1] ?? '') || /[A-Z]/.test(word[at] ?? ''));

/**
 * Where to break a word that is too long: after a slash, dot or hyphen, or else before a capital, or else at
 * the width. A break in the first third would waste the line.
 */
function breakIn(word: string, width: number): number {
  const at = Math.max(...['/', '.', '-'].map((separator) => word.lastIndexOf(separator, width - 1)));
  if (at > width / 3) return at + 1;
  const capital = word.slice(1, width).search(/[A-Z][a-z]*$/) + 1;
  return capital > width / 3 ? capital : width;
}
