import { oncePer } from '../../support/memoize.ts';
import type { IrModule } from '../ir/instructions.ts';
import { perProject } from '../project/snapshot.ts';
import type { Parser } from '../project/parse.ts';
import type { Settings } from '../../settings.ts';

/** Everything besides the files' contents that the results for a file depend on. */
export interface AnalysisScope {
  readonly settings: Settings;
  readonly cwd: string;
  /** The project's root; undefined if imports are not followed. */
  readonly root: string | undefined;
  readonly parser: Parser | undefined;
}

export type ProjectScope = AnalysisScope & { readonly root: string };

export const isInProject = (scope: AnalysisScope): scope is ProjectScope => scope.root !== undefined;

/** The cache key for a scope without a parser, since `oncePer` needs an object. */
const NO_PARSER = {};

/**
 * Caches a value for each scope until the project's files change. `compute` receives only the fields of
 * `ProjectScope`, so it cannot depend on anything outside the cache key.
 */
export function perScope<V>(compute: (scope: ProjectScope) => V): (scope: ProjectScope) => V {
  const inProject = perProject((cwd, root) =>
    oncePer((settings: Settings) =>
      oncePer((_: object, parser?: Parser) => compute({ settings, cwd, root, parser })),
    ),
  );
  return ({ settings, cwd, root, parser }) => inProject(cwd, root)(settings)(parser ?? NO_PARSER, parser);
}

/** The file being linted. Its text may differ from the copy on disk, as in an editor with unsaved changes. */
export interface Subject {
  readonly file: string;
  readonly text: string;
  /** Its IR; undefined if it does not parse. */
  readonly lower: () => IrModule | undefined;
}
