import { runnerCommentIn } from '../modules/runner-comment.js';
import type { Note } from './check/result.js';
import type { SourceFile } from './source-file.js';

/** Notes a runner that 0.3.0 has printed. In JavaScript it imports no client, so it may not be analysed. */
export function outdatedRunnerNotes({ name, text }: SourceFile): Note[] {
  const comment = runnerCommentIn(text);
  if (!comment || comment.version !== undefined) return [];
  const form = /\.[cm]?ts$/.test(name) ? '' : text.includes('module.exports') ? ' --cjs' : ' --js';
  const message = `This runner is from 0.3.0, and can lose records or commit work that it rejected. Print it again with \`kafka-transactions runner --client ${comment.client}${form}\`.`;
  return [{ kind: 'outdated-runner', file: name, message }];
}
