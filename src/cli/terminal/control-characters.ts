/** C0 and C1 controls, line and paragraph separators, and the characters that reorder bidirectional text. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** Writes each control character as `\uXXXX`, so that text stays on its line and cannot drive a terminal. */
export const withVisibleControls = (text: string): string =>
  text.replaceAll(
    CONTROLS,
    (character) => `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`,
  );
