import { presets } from '../../presets.js';
import { relativePath } from '../../support/relative-path.js';
import { counted } from '../terminal/counted.js';
import { CONFIGURATION_OPTIONS, loadConfiguration } from '../configuration.js';
import { CHECK_HELP } from '../help.js';
import { quoted } from '../invocation.js';
import { choice, parsed } from '../options.js';
import { writeMessages } from '../output.js';
import { argumentPathOf } from '../paths.js';
import { progressOn } from '../terminal/progress.js';
import { ruleNamed } from '../rule-pages.js';
import type { Io } from '../terminal/io.js';
import { UsageError } from '../usage-error.js';
import { DEFAULT_LOCATION, readBaseline } from './baseline-file.js';
import { applyBaseline } from './baseline.js';
import { checkFiles, type CheckRun } from './check-files.js';
import { baselineConflict, commentNotes } from './eslint-conflicts.js';
import { eslintSetUpOf } from './eslint-set-up.js';
import { fixFiles } from './fix-files.js';
import { patchOf, patchRootOf } from './formats/patch.js';
import { FORMATS, printResult } from './formats/print-result.js';
import { PRESETS, severitiesOf } from './severities.js';
import { countOf, uncheckedIn } from './formats/summary.js';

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
  const recorded = (
    values['suppress-all'] ? Object.keys(presets.strict) : (values['suppress-rule'] ?? [])
  ).map(ruleNamed);
  const baseline = readBaseline(
    location ?? DEFAULT_LOCATION,
    io.cwd,
    location !== undefined && recorded.length === 0,
  );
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
  // A commit hook passes --dependents. It cannot commit a pruned suppressions file, so it must not free an
  // entry.
  const isHook = values.dependents && !values['prune-suppressions'] && recorded.length === 0;
  const run =
    values.fix || values.diff
      ? await fixFiles(check, options, values.diff, isHook ? baseline : undefined)
      : { ...(await check()), changes: [] };

  const hasSettings = (values.settings ?? values.config) !== undefined;
  const repeated = (
    ...names: readonly ('config' | 'suppressions-location' | 'settings' | 'rule')[]
  ): string =>
    names
      .flatMap((name) => [values[name] ?? []].flat().map((value) => ` --${name} ${quoted(value)}`))
      .join('');
  const applied = applyBaseline(run, baseline, {
    recorded,
    prunes: values['prune-suppressions'],
    isESLint,
    folders: options.paths.map((path) => argumentPathOf(path, io.cwd)),
    severities: options.severitiesIn(),
    commands: {
      check: `${io.invocation} check --preset eslint${repeated('config', 'suppressions-location', 'settings', 'rule')}`,
      eslint: `${process.versions['pnp'] === undefined ? 'npx --no --' : 'yarn run'} eslint .${repeated('config', 'suppressions-location')}`,
    },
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
  const root = values.diff ? patchRootOf(run.changes, io.cwd) : io.cwd;
  const patch = values.diff ? await patchOf(run.changes, root) : '';
  if (root !== io.cwd) {
    writeMessages(
      [`Some files are outside this folder. Apply the patch in '${relativePath(root, io.cwd)}'.`],
      io,
    );
  }
  printResult({ ...result, reports, hiddenWarnings }, { ...values, format, patch }, io);
  const warnings = countOf(result.reports, 'warning');
  if (warnings > maxWarnings) {
    writeMessages([`Found ${counted(warnings, 'warning')}, and --max-warnings allows ${maxWarnings}.`], io);
  }

  if (result.errors.length > 0) return 2;
  if (values['error-on-unchecked'] && uncheckedIn(result) > 0) return 1;
  return countOf(reports, 'error') > 0 || warnings > maxWarnings || applied.pruneCommands ? 1 : 0;
}
