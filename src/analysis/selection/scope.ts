import { oncePer } from '../../support/memoize.js';
import type { IrModule } from '../ir/instructions.js';
import { perProject } from '../project/epoch.js';
import type { Parser } from '../project/parse.js';
import type { Settings } from '../../settings.js';

/** What the results for a file depend on, apart from the files. */
export interface Scope {
  readonly settings: Settings;
  readonly cwd: string;
  /** The project's root; undefined if imports are not followed. */
  readonly root: string | undefined;
  readonly parser: Parser | undefined;
}

export type ProjectScope = Scope & { readonly root: string };

export const isInProject = (scope: Scope): scope is ProjectScope => scope.root !== undefined;

const NO_PARSER = {};

/** Computes a value once for each scope and epoch. `compute` gets nothing but the scope's own fields. */
export function perScope<V>(compute: (scope: ProjectScope) => V): (scope: ProjectScope) => V {
  const inProject = perProject((cwd, root) =>
    oncePer((settings: Settings) =>
      oncePer((_: object, parser?: Parser) => compute({ settings, cwd, root, parser })),
    ),
  );
  return ({ settings, cwd, root, parser }) => inProject(cwd, root)(settings)(parser ?? NO_PARSER, parser);
}

/** A file as it is linted, which need not be as it is on disk. */
export interface Subject {
  readonly file: string;
  readonly text: string;
  /** Its IR; undefined if it does not parse. */
  readonly lower: () => IrModule | undefined;
}
