import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a function that only logs, and gets the error of a transaction', () => {
  const program = (around: string, hook = 'this.onError'): string => `${KAFKAJS}
    const note = (error) => console.error(error);
    ${around.replace('RUN', `run(m) { try { await write(m); } catch (error) { ${hook}(error); } }`)}`;

  itLeavesAlone(program, [
    ['export class Writer { constructor(o = {}) { this.onError = o.onError ?? note; } async RUN }'],
    ['export class Writer { constructor({ onError = note } = {}) { this.onError = onError; } async RUN }'],
    ['export class Writer { constructor(private onError = note) {} async RUN }'],
    ['export class Writer { private onError = note; listen(f) { this.onError = f; } async RUN }'],
    [
      'export class Writer { constructor() { this.onError = note; } listen(f) { this.onError = f; } async RUN }',
    ],
    ['export const writer = { onError(e) { note(e); }, listen(f) { this.onError = f; }, async RUN };'],
    [
      'const base = { onError: note, async RUN }; export const strict = { ...base, onError(e) { throw e; } };',
    ],
    ['let onError = note; export function listen(f) { onError = f; } export async function RUN', 'onError'],
  ]);
  itReports('require-application-recoverable-path', program, [
    ['export class Writer { constructor() { this.onError = note; } async RUN }'],
    [
      'export class Writer { constructor() { this.onError = this.onError.bind(this); } onError(e) { note(e); } async RUN }',
    ],
    ['export const writer = { onError: note, async RUN };'],
    ['let onError = note; export async function RUN', 'onError'],
  ]);
});
