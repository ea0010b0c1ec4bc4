import * as parser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { KAFKA_MODULE } from '../../harness/linted-project.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { programAt, programsOneIn } from './comparison.ts';
import { movedToTopLevel } from './top-level.ts';

const MAIN_RULES = [
  'no-transactional-send-retry',
  'no-abortable-handling-around-abort',
  'require-application-recoverable-path',
];

/** Lints with all rules, so that all their fixes and suggestions are built. */
function mainReportsIn(text: string, file: string): string[] {
  const config = {
    files: ['**/*.*s', '**/*.*sx'],
    languageOptions: { parser },
    settings: { 'kafka-transactions': { crossFile: false } },
  };
  const messages = new Linter().verify(text, [plugin.configs.strict, config], file);
  expect(messages.filter(({ ruleId }) => ruleId === null)).toEqual([]);
  return messages
    .flatMap(({ ruleId }) => MAIN_RULES.filter((rule) => ruleId === `kafka-transactions/${rule}`))
    .sort();
}

describe('a program whose function is moved to the top level', () => {
  const ofMainRules = programsOneIn(3).filter((file) => MAIN_RULES.some((rule) => file.includes(rule)));
  const programs = [...new Set([...programsOneIn(12), ...ofMainRules])].flatMap((file) => {
    const source = programAt(file);
    const moved = movedToTopLevel(source);
    return moved === undefined ? [] : [[file, source.text, moved] as const];
  });

  it.each([
    [
      'no-transactional-send-retry',
      'try { await tx.send(record); } catch { await tx.send(record); } await tx.commit();',
    ],
    [
      'no-abortable-handling-around-abort',
      'try { await tx.abort(); } catch (error) { if (error.retriable) await tx.abort(); else throw error; }',
    ],
    [
      'no-abortable-handling-around-abort',
      "try { await tx.abort(); } catch (error) { if (error.name === 'TransactionAbortableException') await tx.abort(); else throw error; }",
    ],
    [
      'require-application-recoverable-path',
      'try { await tx.commit(); } catch (error) { console.error(error); }',
    ],
  ])('is reported by %s in an outermost %s', (rule, code) => {
    const text = `${KAFKA_MODULE} await producer.connect(); export async function main(record) { const tx = await producer.transaction(); ${code} }`;

    expect(mainReportsIn(text, 'main.js')).toEqual([rule]);
    expect(mainReportsIn(movedToTopLevel(sourceOf(text)) ?? '', 'main.js')).toEqual([rule]);
  });

  it.each(programs)('keeps the reports of the main rules: %s', (file, text, moved) => {
    expect(mainReportsIn(moved, file)).toEqual(mainReportsIn(text, file));
  });
});
