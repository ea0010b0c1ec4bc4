import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../harness/lint.ts';
import { labelledPrograms } from '../../harness/labelled-programs.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { differencesIn, programAt, rewriting } from './comparison.ts';
import { callTwice, canBePorted, portedTo, respellErrorTests } from './java-api.ts';
import { Rewriter } from './rewriter.ts';

const programsWith = (test: (text: string) => boolean): string[] =>
  labelledPrograms.filter(({ text }) => test(text)).map(({ name }) => name);

/** The mistakes that both clients share. A program has one if any of its rules reports. */
const MISTAKES: Readonly<Record<string, string>> = {
  'no-transactional-send-retry': 'resend',
  'require-application-recoverable-path': 'recovery',
  'no-defunct-producer-reuse': 'recovery',
  'no-commit-after-failed-send': 'commit after a failed send',
  'no-concurrent-transactions': 'overlap',
};

/** The ports whose mistakes differ from those of the kafkajs program. */
const PORT_DIFFERENCES: Readonly<Record<string, { mistakes: string[]; cause: string }>> = {
  'incorrect/no-defunct-producer-reuse/seed-vault.ts': {
    mistakes: [],
    cause: "The port is correct: Java's producer can be used again after a send's timeout and an abort.",
  },
  'incorrect/no-transactional-send-retry/kite-festival.ts': {
    mistakes: [],
    cause:
      'knownMiss: a received or unknown producer is not recognised by a `send` that is passed as a value.',
  },
};

describe.each(['class', 'factory'] as const)(
  "a kafkajs program that is ported to Java's API, with a %s",
  (creation) => {
    const mistakesIn = (text: string, file: string): string[] =>
      [...new Set(rulesIn(text, file.replace(/.*\//, '')).flatMap((rule) => MISTAKES[rule] ?? []))].sort();

    it.each(programsWith(canBePorted))('keeps its mistakes: %s', (file) => {
      const source = programAt(file);
      const port = new Rewriter(source, /tsx?$/.test(file), portedTo(creation)).text();

      expect(sourceOf(port, file).text).toContain('.beginTransaction()');
      expect(mistakesIn(port, file)).toEqual(
        PORT_DIFFERENCES[file]?.mistakes ?? mistakesIn(source.text, file),
      );
    });
  },
);

describe('a program that tests the class of an error in place of its name, or the reverse', () => {
  const change = rewriting(respellErrorTests);
  const programs = programsWith(
    (text) => /(?:Abortable|Fenced)Exception/.test(text) && /\w+Transaction\(/.test(text),
  );

  it.each(programs)('keeps its findings: %s', (file) => {
    expect(differencesIn(file, { change })).toEqual({});
  });

  it('changes some program', () => {
    expect(programs.some((file) => change(programAt(file), file))).toBe(true);
  });
});

describe('a correct function that is called a second time', () => {
  const programs = labelledPrograms
    .filter(
      ({ labels, text }) =>
        labels.length === 0 && text.includes('Exception') && text.includes('export async function'),
    )
    .map(({ name }) => name);

  it.each(programs)('gets no finding: %s', (file) => {
    expect(rewriting(callTwice)(programAt(file), file)).toEqual([]);
  });
});
