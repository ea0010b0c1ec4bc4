import { resolve } from 'node:path';
import manifest from '../../../package.json' with { type: 'json' };
import { withVisibleControls } from '../../map/control-characters.js';
import { CONFIGURATION_OPTIONS, loadConfiguration } from '../configuration.js';
import { nameOf, repositoryOf } from '../find-files.js';
import { CHECK_HELP } from '../help.js';
import { parsed } from '../options.js';
import { writeMessages, writeResult } from '../output.js';
import { progressOn } from '../progress.js';
import { painter, wantsColor, widthOf, type Io } from '../terminal-io.js';
import { UsageError } from '../usage-error.js';
import { checkFiles } from './check-files.js';
import { githubText } from './github.js';
import { sarifLog } from './sarif.js';
import { countOf, summaryOf } from './summary.js';
import { terminalText } from './terminal.js';

const OPTIONS = {
  preset: { type: 'string', default: 'strict' },
  fix: { type: 'boolean', default: false },
  format: { type: 'string', short: 'f', default: 'terminal' },
  output: { type: 'string', short: 'o' },
  ...CONFIGURATION_OPTIONS,
  'ignore-pattern': { type: 'string', multiple: true },
  quiet: { type: 'boolean' },
  'max-warnings': { type: 'string' },
  color: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

const PRESETS = ['strict', 'recommended'] as const;
const FORMATS = ['terminal', 'json', 'sarif', 'github'] as const;
const JSON_SCHEMA_VERSION = 1;

function choice<Name extends string>(option: string, value: string, names: readonly Name[]): Name {
  const name = names.find((one) => one === value);
  if (name) return name;
  throw new UsageError(`--${option} is '${value}', but must be one of ${names.join(', ')}.`);
}

/** As in ESLint, -1 is no limit. */
function warningLimit(value = '-1'): number {
  if (value === '-1') return Infinity;
  if (/^\d+$/.test(value)) return Number(value);
  throw new UsageError(`--max-warnings is '${value}', but must be a whole number.`);
}

/** JSON.stringify escapes only the C0 controls; the \uXXXX form of the others parses to the same string. */
const jsonText = (value: object): string =>
  `${JSON.stringify(value, undefined, 2).split('\n').map(withVisibleControls).join('\n')}\n`;

/** `kafka-transactions check`: returns the exit code. */
export async function checkCommand(args: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parsed(args, OPTIONS);
  if (values.help) {
    io.stdout.write(CHECK_HELP);
    return 0;
  }
  const format = choice('format', values.format, FORMATS);
  const maxWarnings = warningLimit(values['max-warnings']);
  const options = {
    paths: positionals.length > 0 ? positionals : ['.'],
    excluded: values['ignore-pattern'],
    preset: choice('preset', values.preset, PRESETS),
    fix: values.fix,
  };
  const configuration = await loadConfiguration({ ...values, cwd: io.cwd, findsConfig: false });
  const progress = progressOn(io);
  const all = await checkFiles(options, configuration, progress).finally(progress.clear);
  const result = { ...all, reports: all.reports.filter((one) => !values.quiet || one.severity === 'error') };

  const root = repositoryOf(io.cwd) ?? io.cwd;
  const pathOf = (file: string): string => nameOf(resolve(io.cwd, file), root);
  const paint = painter(values.output === undefined && wantsColor(values.color, io));
  const text = {
    terminal: () => terminalText(result, widthOf(io), paint),
    github: () => githubText(result, pathOf),
    json: () => jsonText({ schema: JSON_SCHEMA_VERSION, version: manifest.version, ...result }),
    sarif: () => jsonText(sarifLog(result, pathOf)),
  }[format]();
  writeResult(text, values.output, io);
  // Annotations have the errors already, and a line that starts with a file's name could be taken for a workflow command.
  if (format !== 'github') writeMessages(result.errors, io);
  // Every run ends with the summary. It stays out of a document that a program reads.
  const isDocument = values.output === undefined && (format === 'json' || format === 'sarif');
  (isDocument ? io.stderr : io.stdout).write(`${summaryOf(result).join('\n')}\n`);

  if (result.errors.length > 0) return 2;
  return countOf(all.reports, 'error') > 0 || countOf(all.reports, 'warning') > maxWarnings ? 1 : 0;
}
