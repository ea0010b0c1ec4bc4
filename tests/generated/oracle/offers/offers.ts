import { Linter } from 'eslint';
import plugin from '../../../../src/index.ts';

const linter = new Linter();
const CONFIG: Linter.Config[] = [
  plugin.configs.strict,
  { languageOptions: { sourceType: 'commonjs' }, settings: { 'kafka-transactions': { crossFile: false } } },
];

/** A program after `--fix`. */
export const fixedText = (text: string): string => linter.verifyAndFix(text, CONFIG).output;

/** A change of a program's text that a report offers: its fix, or one of its suggestions. */
export interface Offer {
  readonly rule: string;
  /** `fix`, or the id of the message with which it is suggested. */
  readonly id: string;
  /** Where the report starts. */
  readonly line: number;
  readonly column: number;
  /** The replaced range and its replacement. */
  readonly range: readonly [number, number];
  readonly put: string;
  readonly original: string;
  /** The program's text with this change alone. */
  readonly changed: string;
}

type Change = Pick<NonNullable<Linter.LintMessage['fix']>, 'range' | 'text'>;

/** Every fix and suggestion for a program. */
export function offersIn(text: string): Offer[] {
  return linter.verify(text, CONFIG).flatMap(({ ruleId, line, column, fix, suggestions = [] }) => {
    const offer = (id: string, { range, text: put }: Change): Offer => ({
      rule: ruleId?.replace(/^.*\//, '') ?? '',
      id,
      line,
      column: column - 1,
      range,
      put,
      original: text,
      changed: text.slice(0, range[0]) + put + text.slice(range[1]),
    });
    return [
      ...(fix ? [offer('fix', fix)] : []),
      ...suggestions.map((suggestion) => offer(suggestion.messageId ?? '', suggestion.fix)),
    ];
  });
}
