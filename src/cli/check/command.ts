import { presets } from '../../presets.ts';
import { relativePath } from '../../support/relative-path.ts';
import { counted } from '../terminal/counted.ts';
import { CONFIGURATION_OPTIONS, loadConfiguration } from '../configuration.ts';
import { CHECK_HELP } from '../help.ts';
import { quoted } from '../invocation.ts';
import { choice, parsed } from '../options.ts';
import { writeMessages } from '../output.ts';
import { argumentPathOf } from '../paths.ts';
import { progressOn } from '../terminal/progress.ts';
import { ruleNamed } from '../rule-pages.ts';
import type { Io } from '../terminal/io.ts';
import { UsageError } from '../usage-error.ts';
import { readBaseline } from './baseline-file.ts';
import { applyBaseline, type BaselineOptions } from './baseline.ts';
import { checkFiles, type CheckRun } from './check-files.ts';
import { baselineConflict, commentNotes } from './eslint-conflicts.ts';
import { eslintSetUpOf } from './eslint-set-up.ts';
import { fixFiles, type FileChange } from './fix-files.ts';
import { patchOf, patchRootOf } from './formats/patch.ts';
import { FORMATS, printResult } from './formats/print-result.ts';
import type { CheckResult } from './result.ts';
import { PRESETS, severitiesOf } from './severities.ts';
import { countOf, uncheckedIn } from './formats/summary.ts';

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
  dependents: { type: 'boolean', default: false },
  'suppress-all': { type: 'boolean' },
  'suppress-rule': { type: 'string', multiple: true },
  'prune-suppressions': { type: 'boolean', default: false },
  'pass-on-unpruned-suppressions': { type: 'boolean', default: false },
  'suppressions-location': { type: 'string' },
  quiet: { type: 'boolean' },
  'max-warnings': { type: 'string' },
  'error-on-unchecked': { type: 'boolean', default: false },
  color: { type: 'boolean' },
} as const;

const NOT_WITH_DIFF = ['format', 'suppress-all', 'suppress-rule', 'prune-suppressions'] as const;

/** As in ESLint, -1 is no limit. */
function warningLimit(value = '-1'): number {
  if (value === '-1') return Infinity;
  if (/^\d+$/.test(value)) return Number(value);
  throw new UsageError(`--max-warnings is '${value}', but must be a whole number.`);
}

type Values = ReturnType<typeof parsed<typeof OPTIONS>>['values'];

/** The command lines of `check --preset eslint` and of ESLint, each with the options of this run. */
function commandLinesOf(values: Values, { invocation }: Io): BaselineOptions['commands'] {
  const repeated = (name: 'config' | 'suppressions-location' | 'settings' | 'rule'): string[] =>
    [values[name] ?? []].flat().map((value) => `--${name} ${quoted(value)}`);
  const shared = [...repeated('config'), ...repeated('suppressions-location')];
  const launcher = process.versions['pnp'] === undefined ? 'npx --no --' : 'yarn run';
  return {
    check: [
      `${invocation} check --preset eslint`,
      ...shared,
      ...repeated('settings'),
      ...repeated('rule'),
    ].join(' '),
    eslint: [`${launcher} eslint .`, ...shared].join(' '),
  };
}

/** The patch that `--diff` prints. Tells the user if it must be applied in another folder. */
async function preparePatch(changes: readonly FileChange[], io: Io): Promise<string> {
  const root = patchRootOf(changes, io.cwd);
  const patch = await patchOf(changes, root);
  if (root !== io.cwd) {
    const folder = relativePath(root, io.cwd);
    writeMessages([`Some files are outside this folder. Apply the patch in '${folder}'.`], io);
  }
  return patch;
}

const LIMIT_RULE = 'require-complete-analysis';

function exitCodeOf(result: CheckResult, values: Values, hasTooManyWarnings: boolean): number {
  if (result.errors.length > 0) return 2;
  // The rule for limits is only a warning in `recommended`.
  const isUnchecked = uncheckedIn(result) > 0 || result.reports.some(({ rule }) => rule === LIMIT_RULE);
  if (values['error-on-unchecked'] && isUnchecked) return 1;
  return countOf(result.reports, 'error') > 0 || hasTooManyWarnings || result.pruneCommands ? 1 : 0;
}

/** The rules whose errors `--suppress-all` or `--suppress-rule` records. */
function rulesToRecord(values: Values): string[] {
  const names = values['suppress-all'] ? Object.keys(presets.strict) : (values['suppress-rule'] ?? []);
  return names.map(ruleNamed);
}

/** `kafka-transactions check`: returns the exit code. */
export async function checkCommand(args: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parsed(args, OPTIONS, CHECK_HELP);
  const conflict = NOT_WITH_DIFF.find((name) => values.diff && values[name]);
  if (conflict) throw new UsageError(`--diff and --${conflict} cannot be combined.`);
  const format = values.diff ? 'diff' : choice('format', values.format ?? 'terminal', FORMATS);
  const maxWarnings = warningLimit(values['max-warnings']);
  const preset = choice('preset', values.preset, PRESETS);
  const isESLint = preset === 'eslint';
  const options = {
    preset,
    invocation: io.invocation,
    paths: positionals.length > 0 ? positionals : ['.'],
    excluded: values['ignore-pattern'],
    dependents: values.dependents,
    severitiesIn: severitiesOf(preset, values.rule),
    unsafeFixes: values['unsafe-fixes'],
  };

  const location = values['suppressions-location'];
  const recorded = rulesToRecord(values);
  const isRequired = location !== undefined && recorded.length === 0;
  const baseline = readBaseline(io.cwd, { given: location, isESLint, isRequired });
  const eslint = isESLint ? undefined : eslintSetUpOf(io.cwd);
  const configuration = await loadConfiguration({
    ...values,
    cwd: io.cwd,
    'config-lookup': isESLint,
    needsRules: isESLint,
    aliases: eslint?.aliases,
  });

  const progress = progressOn(io);
  const check = (): Promise<CheckRun> => checkFiles(options, configuration, progress).finally(progress.clear);
  // A commit hook passes --dependents. It cannot commit a pruned suppressions file, so its fixes must leave
  // the recorded errors alone.
  const isHook = values.dependents && !values['prune-suppressions'] && recorded.length === 0;
  const baselineToKeep = isHook ? baseline : undefined;
  const run =
    values.fix || values.diff
      ? await fixFiles(check, options, values.diff, baselineToKeep)
      : { ...(await check()), changes: [] };

  const hasSettings = (values.settings ?? values.config) !== undefined;
  const applied = await applyBaseline(run, baseline, {
    recorded,
    prunes: values['prune-suppressions'],
    passesUnpruned: values['pass-on-unpruned-suppressions'],
    isESLint,
    folders: options.paths.map((path) => argumentPathOf(path, io.cwd)),
    severities: options.severitiesIn(),
    commands: commandLinesOf(values, io),
    // A suppressions file at another location is taken not to be the one that ESLint reads.
    conflictOf: (changes) =>
      eslint && location === undefined
        ? baselineConflict(changes, eslint, { invocation: io.invocation, args, hasSettings })
        : undefined,
  });
  const result = {
    ...applied,
    notes: [...applied.notes, ...(eslint ? commentNotes(run, eslint) : [])],
  };

  const reports = result.reports.filter(({ severity }) => !values.quiet || severity === 'error');
  const hiddenWarnings = result.reports.length - reports.length;
  const patch = values.diff ? await preparePatch(run.changes, io) : '';
  printResult({ ...result, reports, hiddenWarnings }, { ...values, format, patch }, io);
  const warnings = countOf(result.reports, 'warning');
  if (warnings > maxWarnings) {
    writeMessages([`Found ${counted(warnings, 'warning')}, and --max-warnings allows ${maxWarnings}.`], io);
  }

  return exitCodeOf(result, values, warnings > maxWarnings);
}
