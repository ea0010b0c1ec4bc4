import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { HandlingMap } from '../../../src/cli/map/handling-map.ts';
import { handlingMapOf } from '../../../src/cli/map/handling-map-of.ts';
import { SETTINGS_KEY, type KafkaTransactionsSettings } from '../../../src/settings.ts';
import { lastSource, lint, type Report } from '../lint.ts';

const root = path.resolve(import.meta.dirname, '../../..');

/** The reports of a program and its map, from one parse. */
export function lintedAndMapped(
  code: string,
  filename: string,
  settings: KafkaTransactionsSettings = {},
): { reports: Report[]; map: HandlingMap } {
  const reports = lint(code, filename, 'strict', settings);
  return {
    reports,
    map: handlingMapOf(lastSource(), { settings: { [SETTINGS_KEY]: settings }, filename, cwd: root }),
  };
}

export const mapOf = (code: string, filename: string): HandlingMap => lintedAndMapped(code, filename).map;

/** The map of a file of this repository. */
export const mapOfFile = (file: string): HandlingMap =>
  mapOf(readFileSync(path.join(root, file), 'utf8'), file);
