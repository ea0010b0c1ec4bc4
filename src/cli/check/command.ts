import { presets } from '../../configs/index.js';
import { counted } from '../../map/words.js';
import { CONFIGURATION_OPTIONS, loadConfiguration } from '../configuration.js';
import { CHECK_HELP } from '../help.js';
import { parsed } from '../options.js';
import { writeMessages } from '../output.js';
import { nameOf } from '../paths.js';
import { progressOn } from '../progress.js';
import { ruleNamed } from '../rule-pages.js';
import type { Io } from '../terminal-io.js';
import { UsageError } from '../usage-error.js';
import { applyBaseline, readBaseline } from './baseline.js';
import { checkFiles, type CheckOptions, type CheckRun } from './check-files.js';
import { fixFiles } from './fix-files.js';
import { patchOf, patchRootOf } from './patch.js';
import { FORMATS, printResult } from './print-result.js';
import { countOf } from './summary.js';

const OPTIONS = {
  preset: { type: 'string', default: 'strict' },
  rule: { type: 'string', multiple: true },
  fix: { type: 'boolean', default: false },
  diff: { type: 'boolean', default: false },
  'unsafe-fixes': { type: 'boolean', default: false },
  format: { type: 'string', short: 'f' },
  output: { type: 'string', short: 'o' },
  ...CONFIGURATION_OPTIONS,
  'ignore-pattern': { type: 'string', multiple: true },
  'suppress-all': { type: 'boolean' },
  'suppress-rule': { type: 'string', multiple: true },
  'prune-suppressions': { type: 'boolean', default: false },
  'suppressions-location': { type: 'string' },
  quiet: { type: 'boolean' },
  'max-warnings': { type: 'string' },
  color: { type: 'boolean' },
} as const;

const PRESETS = ['strict', 'recommended'] as const;
const LEVELS = ['off', 'warn', 'error'] as const;
const NOT_WITH_DIFF = ['format', 'suppress-all', 'suppress-rule', 'prune-suppressions'] as const;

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

function severitiesOf(preset: string, rules: readonly string[] = []): CheckOptions['severities'] {
  const own = rules.map((rule) => {
    const [name = '', ...level] = rule.split(':');
    if (level.length === 0)
      throw new UsageError(`--rule is '${rule}', but must be NAME:${LEVELS.join('|')}.`);
    return [name.trim(), choice(`rule ${name}`, level.join(':').trim(), LEVELS)] as const;
  });
  const all = [...Object.entries(presets[choice('preset', preset, PRESETS)]), ...own];
  return Object.fromEntries(all.map(([id, level]) => [ruleNamed(id), level]));
}

/** `kafka-transactions check`: returns the exit code. */
export async function checkCommand(args: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parsed(args, OPTIONS, CHECK_HELP);
  const conflict = NOT_WITH_DIFF.find((name) => values.diff && values[name]);
  if (conflict) throw new UsageError(`--diff and --${conflict} cannot be combined.`);
  const format = values.diff ? 'diff' : choice('format', values.format ?? 'terminal', FORMATS);
  const maxWarnings = warningLimit(values['max-warnings']);
  const severities = severitiesOf(values.preset, values.rule);
  const options = {
    paths: positionals.length > 0 ? positionals : ['.'],
    excluded: values['ignore-pattern'],
    severities,
    unsafeFixes: values['unsafe-fixes'],
  };
  const baseline = readBaseline({
    cwd: io.cwd,
    location: values['suppressions-location'],
    rules: Object.keys(severities).filter((rule) => severities[rule] === 'error'),
    recorded: (values['suppress-all'] ? Object.keys(presets.strict) : (values['suppress-rule'] ?? [])).map(
      ruleNamed,
    ),
    prunes: values['prune-suppressions'],
  });
  const configuration = await loadConfiguration({ ...values, cwd: io.cwd, 'config-lookup': false });
  const progress = progressOn(io);
  const check = (): Promise<CheckRun> => checkFiles(options, configuration, progress).finally(progress.clear);
  const run =
    values.fix || values.diff
      ? await fixFiles(check, options, values.diff)
      : { ...(await check()), changes: [] };

  const result = applyBaseline(run, baseline);
  const reports = result.reports.filter(({ severity }) => !values.quiet || severity === 'error');
  const hiddenWarnings = result.reports.length - reports.length;
  const root = values.diff ? patchRootOf(run.changes, io.cwd) : io.cwd;
  const patch = values.diff ? await patchOf(run.changes, root) : '';
  if (root !== io.cwd)
    writeMessages([`Some files are outside this folder. Apply the patch in '${nameOf(root, io.cwd)}'.`], io);
  printResult({ ...result, reports, hiddenWarnings }, { ...values, format, patch }, io);
  const warnings = countOf(result.reports, 'warning');
  if (warnings > maxWarnings)
    writeMessages([`Found ${counted(warnings, 'warning')}, and --max-warnings allows ${maxWarnings}.`], io);

  if (result.errors.length > 0) return 2;
  return countOf(reports, 'error') > 0 || warnings > maxWarnings ? 1 : 0;
}
