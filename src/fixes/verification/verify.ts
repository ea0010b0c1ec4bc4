/*
 * Checks changes by applying them, analysing the new text and comparing the findings. Several changes can be checked with one analysis.
 */
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import { analyse, usesTypes } from '../../analysis/index.js';
import type { Analysis, Finding, FindingKind } from '../../analysis/result.js';
import { oncePer } from '../../cache/memoize.js';
import { isConsistent, type Change, type ChangedText } from '../editing/change.js';
import { relevantText } from './relevant-text.js';
import { hasPrivateParser, reparsed } from './reparsed.js';

type Context = Readonly<TSESLint.RuleContext<string, readonly unknown[]>>;
type Source = Readonly<TSESLint.SourceCode>;

/** A change, and the finding that it is meant to remove. */
export interface Proposal {
  readonly finding: Finding;
  readonly change: Change;
}

/** The result of checking some proposals together. */
export interface Verdict {
  readonly status:
    /** The findings are gone and none is new. */
    | 'verified'
    /** The findings are gone but something else changed, or the new text could not be analysed. */
    | 'unverified'
    /** A finding remains, or the new text does not parse. */
    | 'rejected';
  /** The kinds of the findings that are newly reported. */
  readonly newKinds: ReadonlySet<FindingKind>;
  /** The number of tokens that were parsed. */
  readonly cost: number;
}

/**
 * Applies proposals together and compares the findings before and after.
 *
 * @param analysis - The analysis of the linted text.
 */
export function verify(proposals: readonly Proposal[], analysis: Analysis, context: Context): Verdict {
  const { sourceCode } = context;
  const change = proposals.flatMap((proposal) => proposal.change);
  const early = (status: Verdict['status'], cost = 0): Verdict => ({ status, newKinds: new Set(), cost });
  if (!isConsistent(change)) return early('rejected');
  const baseline = baselineOf(analysis, context);
  if (!baseline) return early('unverified');
  const changed = relevantText(sourceCode, analysis, change);
  const source = reparsed(changed.text, context);
  if (!source)
    return early(canReparse(sourceCode, context) ? 'rejected' : 'unverified', sourceCode.ast.tokens.length);
  const after = analyse(source, context);
  const old = findingsByKey(baseline.analysis, (offset) => offset);
  const now = findingsByKey(after, (offset) => changed.oldPosition(offset));
  const isNew = (key: string): boolean => (old.get(key)?.nodes.size ?? 0) < (now.get(key)?.nodes.size ?? 0);
  const newKinds = new Set(
    after.findings
      .filter((one) => isNew(keyOf(one, (offset) => changed.oldPosition(offset))))
      .map(({ kind }) => kind),
  );
  const verdict = (status: Verdict['status']): Verdict => ({
    status,
    newKinds,
    cost: source.ast.tokens.length,
  });

  const targets = proposals.map(({ finding }) => keyOf(finding, (offset) => offset));
  if (targets.some((key) => now.has(key))) return verdict('rejected');
  const isWorse = [...now].some(
    ([key, { kind, rows }]) =>
      isNew(key) ||
      // An outer handler that swallows already may now swallow the errors that an inner one rethrows.
      (kind !== 'swallowed' && [...rows].some((row) => !old.get(key)?.rows.has(row))),
  );
  const isVerified =
    !isWorse &&
    baseline.analysis.complete &&
    after.complete &&
    targets.every((key) => old.has(key)) &&
    keepsBindings(baseline.source, source, changed);
  return verdict(isVerified ? 'verified' : 'unverified');
}

/** The analysis to compare with. Like that of a changed text, it is made without type information and with the same parser. */
const baselineOf = oncePer(
  (analysis: Analysis, context: Context): { source: Source; analysis: Analysis } | undefined => {
    const { sourceCode } = context;
    if (!usesTypes(context) && !hasPrivateParser(context)) return { source: sourceCode, analysis };
    const source = hasPrivateParser(context) ? reparsed(sourceCode.text, context) : sourceCode;
    return source && { source, analysis: analyse(source, context) };
  },
);

/** Whether the unchanged text can be parsed again. */
const canReparse = oncePer(({ text }: Source, context: Context) => reparsed(text, context) !== undefined);

/** The findings of one kind at one position of the old text. */
interface Group {
  readonly kind: FindingKind;
  readonly nodes: Set<TSESTree.Node>;
  readonly rows: Set<string>;
}

type ToOldPosition = (offset: number) => number | undefined;

/** All findings, including the superseded ones: to uncover one of these is no new mistake. */
function findingsByKey({ allFindings }: Analysis, toOld: ToOldPosition): ReadonlyMap<string, Group> {
  const groups = new Map<string, Group>();
  for (const finding of allFindings) {
    const key = keyOf(finding, toOld);
    let group = groups.get(key);
    if (!group) groups.set(key, (group = { kind: finding.kind, nodes: new Set(), rows: new Set() }));
    group.nodes.add(finding.node);
    for (const row of finding.rows) group.rows.add(row);
  }
  return groups;
}

const keyOf = ({ kind, node }: Finding, toOld: ToOldPosition): string =>
  `${kind} ${toOld(node.range[0]) ?? 'new'}`;

/** Whether every identifier that the change keeps still refers to the same variable. */
function keepsBindings(before: Source, after: Source, changed: ChangedText): boolean {
  const declarations = declarationsIn(before);
  for (const [identifier, declaration] of declarationsIn(after)) {
    const old = changed.oldOffset(identifier);
    if (old === undefined) continue;
    const expected = declaration === undefined ? undefined : changed.oldPosition(declaration);
    if (declarations.has(old) && declarations.get(old) !== expected) return false;
  }
  return true;
}

/** Maps the offset of each reference to the offset of its declaration. */
const declarationsIn = oncePer((source: Source): ReadonlyMap<number, number | undefined> => {
  const declarations = new Map<number, number | undefined>();
  for (const scope of source.scopeManager?.scopes ?? [])
    for (const { identifier, resolved } of scope.references)
      declarations.set(identifier.range[0], (resolved?.identifiers[0] ?? resolved?.defs[0]?.name)?.range[0]);
  return declarations;
});
