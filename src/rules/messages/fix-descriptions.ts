/*
 * Words a fix in two lengths. `check` prints the whole description. ESLint gets a title, which an editor
 * shows as one line of a menu. The template of a fix ends with `{{remaining}}`, for the conditions.
 */
import type { FixReason } from '../../fixes/applicability.js';
import type { Description } from '../../fixes/offers.js';
import { filledIn } from './diagnostics.js';

type Data = Readonly<Record<string, string>>;

const MAX_TITLE_LENGTH = 200;
const MAX_TITLE_CONDITIONS = 2;
/** Short enough that every action fits a title together with {@link SEE_CHECK}. */
const MAX_CODE_LENGTH = 50;
const SEE_CHECK = 'Run `kafka-transactions check` for all conditions.';

const withLeadingSpaces = (sentences: readonly string[]): string =>
  sentences.map((text) => ` ${text}`).join('');

export const descriptionText = (template: string, { data, conditions }: Description<string>): string =>
  filledIn(template, { ...data, remaining: withLeadingSpaces(conditions.map(({ text }) => text)) });

/** Puts quoted code on one line, and leaves out the middle of a long one. */
function shortened(code: string): string {
  const line = code.replaceAll(/\s*\n\s*/g, ' ');
  const half = MAX_CODE_LENGTH / 2;
  return line.length > MAX_CODE_LENGTH ? `${line.slice(0, half - 1)}…${line.slice(-half)}` : line;
}

/**
 * The data with which a template gives a title: the action and its gravest conditions. If a condition about
 * records or an outage does not fit, the title refers to `check`.
 */
export function titleData(template: string, { data = {}, conditions }: Description<string>): Data {
  const code = Object.fromEntries(Object.entries(data).map(([key, text]) => [key, shortened(text)]));
  const conditionsAbout = (wanted: FixReason['risk']): string[] =>
    conditions.filter(({ risk }) => risk === wanted).map(({ text, brief = text }) => brief);
  const grave = [...conditionsAbout('records'), ...conditionsAbout('outage')];
  const candidates = grave.length > 0 ? grave : conditionsAbout('other');

  // Drop one condition after another until the title fits.
  for (let count = MAX_TITLE_CONDITIONS; ; count--) {
    const sentences = candidates.slice(0, count);
    if (count < candidates.length) sentences.push(SEE_CHECK);
    const title = { ...code, remaining: withLeadingSpaces(sentences) };
    if (count === 0 || filledIn(template, title).length <= MAX_TITLE_LENGTH) return title;
  }
}
