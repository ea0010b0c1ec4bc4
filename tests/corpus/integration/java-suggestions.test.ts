/*
 * With the Java client's API, no fix drops an abort's error or calls a method that the producer lacks. The
 * tests of the projects and of the Java services check the same for theirs.
 */
import path from 'node:path';
import { expect, it } from 'vitest';
import { fixesIn, harmsOfJavaFixes, hasJavaApi } from '../../harness/fixes/java-suggestions.ts';
import { labelledPrograms } from '../../harness/labelled-programs.ts';
import { messagesOf } from '../../harness/lint.ts';

const PROGRAMS = labelledPrograms.filter(({ text, labels }) => labels.length > 0 && hasJavaApi(text));

it.each(PROGRAMS)('the fixes of $name do no harm', ({ name, text }) => {
  expect(harmsOfJavaFixes(text, fixesIn(messagesOf(text, path.basename(name))))).toEqual([]);
});
