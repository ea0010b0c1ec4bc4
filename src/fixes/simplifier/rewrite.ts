import type { TSESTree } from '../../support/syntax/estree.ts';
import type { Source } from '../candidate.ts';
import type { Change } from '../editing/change.ts';
import type { IsPure } from '../editing/dead-branch.ts';
import type { Target } from '../target.ts';

/** What a rewrite may know besides the tree. */
export interface Facts {
  readonly target: Target;
  readonly isPure: IsPure;
  /** The argument that all remaining calls pass for a parameter, if the fix has removed a recursive call. */
  readonly onlyArgumentOf: (parameter: TSESTree.Node) => TSESTree.Node | undefined;
}

/** A step of the simplifier. It keeps the meaning of the program. A falsy result means it does not apply. */
export type Rewrite = (source: Source, node: TSESTree.Node, facts: Facts) => Change | false | undefined;
