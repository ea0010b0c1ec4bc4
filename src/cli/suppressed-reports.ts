import type { Linter, Rule } from 'eslint';
import manifest from '../../package.json' with { type: 'json' };
import { NAMESPACE } from '../configs/index.js';
import type { MapReport } from '../map/handling-map.js';

/** What ESLint computes for a file, as far as it bears on its comments. */
export type FileConfig = Pick<Linter.Config, 'plugins' | 'linterOptions'>;

/**
 * Finds the reports that comments in the file turn off (`eslint-disable` in all its forms, `eslint rule: off`).
 *
 * ESLint decides: stand-in rules repeat the reports under the real rule ids, and those that do not come back are suppressed. This is
 * a run of its own because ESLint refuses a second plugin under a namespace that the project's configuration already uses.
 */
export function suppressedReports(
  reports: readonly MapReport[],
  sourceCode: Rule.RuleContext['sourceCode'],
  config: FileConfig,
  linter: Linter,
): ReadonlySet<MapReport> {
  const standIn = (name: string): Rule.RuleModule => ({
    create: (context) => ({
      Program() {
        for (const [index, { rule, place }] of reports.entries()) {
          const loc = { line: place.line, column: place.column - 1 };
          if (rule === name) context.report({ loc, message: String(index) });
        }
      },
    }),
  });
  const names = [...new Set(reports.map(({ rule }) => rule))];
  const namespace = namespaceIn(config);
  const messages = linter.verify(sourceCode, {
    plugins: { [namespace]: { rules: Object.fromEntries(names.map((name) => [name, standIn(name)])) } },
    rules: Object.fromEntries(names.map((name) => [`${namespace}/${name}`, 'error'])),
    linterOptions: { noInlineConfig: config.linterOptions?.noInlineConfig ?? false },
  });
  const remaining = new Set(messages.map(({ message }) => message));
  return new Set(reports.filter((_, index) => !remaining.has(String(index))));
}

/** The name under which the project registers this plugin, which is the one that its comments use. */
const namespaceIn = ({ plugins = {} }: FileConfig): string =>
  Object.keys(plugins).find((name) => plugins[name]?.meta?.name === manifest.name) ?? NAMESPACE;
