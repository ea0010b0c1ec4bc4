/* Words a fix. ESLint gets a title, which an editor shows as one line of a menu. */
import { FIX_KINDS, titleOf } from '../../fixes/fix-kinds.ts';
import type { Description } from '../../fixes/offers.ts';
import { filledIn } from './diagnostics.ts';

/** Short enough that every title has at most 200 characters. */
const MAX_CODE_LENGTH = 50;

/** What a fix does. `check` says no more of an autofix, which leaves nothing to check. */
export const actionText = ({ messageId, data = {} }: Description): string =>
  filledIn(FIX_KINDS[messageId].action, data);

/** What `check` says of a suggestion: its title, with the quoted code in full. */
export const suggestionText = ({ messageId, data = {} }: Description): string =>
  filledIn(titleOf(messageId), data);

/** Puts quoted code on one line, and leaves out the middle of a long one. */
function shortened(code: string): string {
  const line = code.replaceAll(/\s*\n\s*/g, ' ');
  const half = MAX_CODE_LENGTH / 2;
  return line.length > MAX_CODE_LENGTH ? `${line.slice(0, half - 1)}…${line.slice(-half)}` : line;
}

/** The data for the placeholders of a title. */
export const titleData = ({ data = {} }: Description): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(data).map(([key, code]) => [key, shortened(code)]));
