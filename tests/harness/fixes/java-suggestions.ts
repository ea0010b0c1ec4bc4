/* Finds the fixes that do harm with the Java client's API, whichever rule offers them. */
import type { Linter, Rule } from 'eslint';
import { JAVA_ABORT, JAVA_BEGIN, JAVA_METHODS } from '../../../src/clients/java-methods.ts';

interface Edit {
  readonly range: readonly [number, number];
  readonly text: string;
}

/** The abort, under any of its names, with a `.catch()`, or in the block that a `catch` follows. */
const HANDLED_ABORT = new RegExp(
  `\\.(?:${JAVA_METHODS.abort.join('|')})\\(\\)(?:\\s*\\.catch\\(|[^{}]*\\}\\s*catch)(?![^}]*throw new AggregateError)`,
  'g',
);
const CALLED_METHOD = /(?<=\.)\w+(?=\()/g;
/** What a fix may call although the program does not: the methods of Java's producer, and built-ins. */
const KNOWN_METHODS = [JAVA_ABORT, JAVA_BEGIN, 'catch', 'toString'];

/** Whether a text has the Java client's API. node-rdkafka has its methods too, but with callbacks. */
export const hasJavaApi = (code: string): boolean =>
  /\b(?:begin|commit|abort)Transaction\(/.test(code) &&
  !/rdkafka|confluentinc|platformatic|'kafkajs'/.test(code);

const handledAbortsIn = (code: string): number => code.match(HANDLED_ABORT)?.length ?? 0;

/** What is wrong with the fixes of a program: they drop an abort's error, or call a method that it lacks. */
export function harmsOfJavaFixes(code: string, fixes: readonly Edit[]): string[] {
  if (!hasJavaApi(code)) return [];
  const known = new Set([...KNOWN_METHODS, ...(code.match(CALLED_METHOD) ?? [])]);
  return fixes.flatMap(({ range, text }) => {
    const fixed = code.slice(0, range[0]) + text + code.slice(range[1]);
    const unknown = fixed.match(CALLED_METHOD)?.filter((name) => !known.has(name)) ?? [];
    return [
      ...(handledAbortsIn(fixed) > handledAbortsIn(code) ? [`drops an abort's error: ${text}`] : []),
      ...unknown.map((name) => `calls ${name}(): ${text}`),
    ];
  });
}

export const fixesIn = (messages: readonly Linter.LintMessage[]): Rule.Fix[] =>
  messages.flatMap(({ fix, suggestions = [] }) => [fix ?? [], suggestions.map((one) => one.fix)].flat());
