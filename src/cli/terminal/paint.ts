import { styleText } from 'node:util';

const STYLES = {
  right: ['green'],
  wrong: ['red', 'bold'],
  suppressed: ['magenta'],
  open: ['yellow'],
  impossible: ['dim'],
  strong: ['bold'],
  faint: ['dim'],
} as const;

export type Style = keyof typeof STYLES;

/** Styles a text; returns it unchanged if colour is off. */
export type Paint = (style: Style, text: string) => string;

export const painter =
  (isColored: boolean): Paint =>
  (style, text) =>
    isColored ? styleText([...STYLES[style]], text, { validateStream: false }) : text;
