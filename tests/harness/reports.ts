/* Lints one program, and gives the part of its reports that a test compares. */
import { expect } from 'vitest';
import plugin from '../../src/index.ts';
import { harmfulAdviceIn } from './harmful-advice.ts';
import { lint, messagesOf } from './lint.ts';
import { TestProject, type Files } from './linted-project.ts';
import { KAFKAJS } from './twins.ts';

export const reportCount = (rule: string, code: string): number =>
  lint(code, 'app.ts').filter((report) => report.rule === rule).length;

export const messageTextsOf = (code: string, preset?: 'recommended'): string[] =>
  lint(code, 'program.ts', preset).map(({ message }) => message);
export const fixesAndSuggestionsOf = (code: string) =>
  messagesOf(code, 'program.ts', 'recommended').flatMap(({ fix, suggestions = [] }) =>
    fix ? [fix] : ([...suggestions] as object[]),
  );

export function messagesFrom(rule: string, code: string): string[] {
  const reports = lint(code, 'program.mjs');
  expect(harmfulAdviceIn(reports)).toEqual([]);
  return reports.filter((report) => report.rule === rule).map(({ message }) => message);
}

/** The rules that report in any file of a project, warnings included. */
export function strictRulesIn(files: Files | string): string[] {
  const all = typeof files === 'string' ? { 'main.ts': files } : files;
  const project = new TestProject(all, plugin.configs.strict);
  return Object.keys(all)
    .flatMap((file) => (file.endsWith('.json') ? [] : project.lint(file)))
    .filter((rule) => rule !== 'no-concurrent-transactions');
}

export function firstMessageFrom(rule: string, code: string): string | undefined {
  return lint(code, 'program.js').find((report) => report.rule === rule)?.message;
}

/** The id and the text of each message of one rule. */
export const idsAndMessagesFrom = (rule: string, code: string): unknown[] =>
  messagesOf(code, 'a.ts').flatMap(({ ruleId, messageId, message }) =>
    ruleId === null || ruleId.endsWith(rule) ? [[messageId, message]] : [],
  );

export const messageTextsFrom = (rule: string, code: string): string[] =>
  lint(code, 'program.js')
    .filter((report) => report.rule === rule)
    .map(({ message }) => message);

export const reportLinesOf = (code: string): string[] =>
  lint(code, 'orders.js').map(({ rule, line, message }) => `${line} ${rule}: ${message}`);

export const projectRulesIn = (text: string, file = 'a.js'): string[] =>
  new TestProject({ [file]: text }).lint(file);

export const numberedMessagesOf = (code: string): string[] =>
  lint(code, 'job.ts').map(({ line, message }) => `${line} ${message}`);

export const rulesWithSharedProducer = (code: string) =>
  lint(`${KAFKAJS} const producer = make(); await producer.connect(); ${code}`, 'program.ts').map(
    ({ rule }) => rule,
  );
