import type { TSESTree } from '../../support/syntax/estree.js';
import type { Source } from '../candidate.js';
import type { Change } from '../editing/change.js';
import type { IsPure } from '../editing/dead-branch.js';
import type { Target } from '../target.js';

/** What a rewrite may know besides the tree. */
export interface Facts {
  readonly target: Target;
  readonly isPure: IsPure;
  /** The expression that a parameter always gets, now that no recursive call passes another. */
  readonly onlyArgumentOf: (parameter: TSESTree.Node) => TSESTree.Node | undefined;
}

/** A step of the simplifier. It keeps the meaning of the program. */
export type Rewrite = (source: Source, node: TSESTree.Node, facts: Facts) => Change | false | undefined;
