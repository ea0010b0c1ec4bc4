/* Says where a run of `check` with a preset of its own would work against the project's ESLint. */
import { quoted } from '../invocation.ts';
import type { CountChange } from './baseline.ts';
import type { CheckRun } from './check-files.ts';
import type { ESLintSetUp } from './eslint-set-up.ts';
import type { Note } from './result.ts';
import { isOn } from './severities.ts';

interface CommandLine {
  readonly invocation: string;
  readonly args: readonly string[];
}

/** The command line with one option set anew. */
function commandWith({ invocation, args }: CommandLine, option: string, value: string): string {
  // Drops both `--option=value` and `--option value`.
  const others = args.filter(
    (argument, index) => argument.split('=')[0] !== option && args[index - 1] !== option,
  );
  return `\`${invocation} check ${[option, value, ...others].map(quoted).join(' ')}\``;
}

/** How ESLint's rules or settings may differ from this run's. Undefined if they agree on these entries. */
function differenceOf(
  changes: readonly CountChange[],
  setUp: ESLintSetUp,
  hasSettings: boolean,
): string | undefined {
  const { name, severitiesIn, mayHaveSettings } = setUp;
  if (changes.some(({ file }) => !severitiesIn(file))) {
    return `${name} may choose other rules or settings than this run`;
  }
  const raised = changes.find(
    ({ file, rule, before, after }) => after > before && severitiesIn(file)?.[rule] !== 'error',
  );
  if (raised) return `${name} does not make ${raised.rule} an error in ${raised.file}`;
  return mayHaveSettings && !hasSettings ? `${name} has settings that this run lacks` : undefined;
}

/**
 * Why some changes of the default suppressions file could make ESLint fail, and what to run instead. ESLint
 * fails on a count that is too high, and so on any entry of a rule that it does not run as an error.
 *
 * @param hasSettings - Whether the run was given settings, which are then taken to be ESLint's.
 */
export function baselineConflict(
  changes: readonly CountChange[],
  setUp: ESLintSetUp,
  { hasSettings, ...command }: CommandLine & { readonly hasSettings: boolean },
): string | undefined {
  const { name, canBePreset, readsSuppressions } = setUp;
  // ESLint does not lint a deleted file, so its entries cannot make ESLint fail.
  const risky = changes.filter(({ isDeleted }) => !isDeleted);
  if (!readsSuppressions || risky.length === 0) return undefined;
  const reason = differenceOf(risky, setUp, hasSettings);
  if (reason === undefined) return undefined;

  const shared = `To take the rules and settings from ${name}, run ${commandWith(command, '--preset', 'eslint')}; --config can name another configuration. `;
  const separate = commandWith(command, '--suppressions-location', 'kafka-suppressions.json');
  return (
    `The file is not changed, because ESLint reads it too and could fail on it: ${reason}. ` +
    `${canBePreset ? shared : ''}To give check a file of its own, run ${separate}, and pass that option to every later run.`
  );
}

/** A note for each comment that `check` needs, but that names a rule which ESLint does not run. */
export function commentNotes(
  { comments }: CheckRun,
  { name, severitiesIn, canBePreset }: ESLintSetUp,
): Note[] {
  const advice = canBePreset ? 'Turn the rule on there, or use --preset eslint.' : 'Turn the rule on there.';
  return comments
    .filter(({ file, rule }) => {
      const severities = severitiesIn(file);
      return severities && !isOn(severities, rule);
    })
    .map(({ file, line, rule }) => ({
      kind: 'comment-conflict',
      file,
      line,
      message: `A comment suppresses ${rule}, which ${name} does not turn on, so ESLint can report the comment or delete it with --fix. ${advice}`,
    }));
}
