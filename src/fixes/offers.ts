/*
 * Turns the candidates for one rule's findings into autofixes and suggestions. The best safe candidates of all findings are verified
 * together, so that `--fix` repairs any number of mistakes in one pass for the cost of one analysis. A batch that fails is bisected. The
 * first suggestions are tried together too. What remains is verified one at a time while the file's budget lasts.
 */
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import type { Analysis, Finding } from '../analysis/result.js';
import { oncePer } from '../cache/memoize.js';
import { enclosingFunction } from '../syntax/enclosing.js';
import { isFunction } from '../syntax/node-kinds.js';
import type { Candidate, Context, Proposal, Source } from './candidate.js';
import { inOrder, inserted, spanOf, textOf, type Change } from './editing/change.js';
import { losesComment } from './editing/statements.js';
import { expectedCost, verify, type Verdict } from './verification/verify.js';

/** What a report offers. */
export type Offer<MessageIds extends string> = Pick<TSESLint.ReportDescriptor<MessageIds>, 'fix' | 'suggest'>;

/** A candidate together with its finding. */
type Option<MessageIds extends string> = Candidate<MessageIds> & Proposal & { readonly finding: Finding };

/** The analyses that one rule may spend on batches in one file: enough to isolate a failing change among a hundred. */
const MAX_BATCHES = 16;

/** The part of a file's budget that all rules may spend on suggestions. Later findings get their offers once earlier ones are gone. */
const MAX_SUGGESTION_STEPS = 30_000;

/** Fills `{{remaining}}` in the message of a suggestion after which a broken producer can stay in use. */
const REMAINING = ' A broken producer must still be recreated.';

/** What the rules have spent on a file, and have learnt. */
interface FileState {
  steps: number;
  suggestionSteps: number;
  /** A change that several reports offer is verified once. */
  readonly verdicts: Map<string, Verdict>;
  readonly sharedUnits: Set<TSESTree.Node>;
}

const stateOf = oncePer<Analysis, [], FileState>(() => ({
  steps: 0,
  suggestionSteps: 0,
  verdicts: new Map(),
  sharedUnits: new Set(),
}));

const keyOf = ({ change, resolves }: Proposal): string =>
  JSON.stringify([change, resolves.map(({ kind, node }) => [kind, node.range])]);

/** Verifies some options together. Undefined if the file has too few steps left. */
function verdictOn(
  batch: readonly Option<string>[],
  analysis: Analysis,
  context: Context,
): Verdict | undefined {
  const state = stateOf(analysis);
  const proposal = {
    change: batch.flatMap(({ change }) => change),
    resolves: batch.flatMap(({ resolves }) => resolves),
    rebinds: batch.every(({ rebinds }) => rebinds),
  };
  const known = state.verdicts.get(keyOf(proposal));
  const isSuggested = batch.some(({ isSafe }) => !isSafe);
  const allowed = isSuggested ? MAX_SUGGESTION_STEPS - state.suggestionSteps : Infinity;
  const left = Math.min(allowed, analysis.budget.left - state.steps);
  if (known || left <= 0 || expectedCost(proposal, analysis) > left) return known;
  const verdict = verify(proposal, analysis, context);
  state.steps += verdict.cost;
  if (isSuggested) state.suggestionSteps += verdict.cost;
  const holdsForEach = isSuggested && verdict.status !== 'rejected' && verdict.newKinds.size === 0;
  for (const one of holdsForEach ? batch : [proposal]) state.verdicts.set(keyOf(one), verdict);
  return verdict;
}

/**
 * Chooses what to offer for each finding. The first safe candidate that passes verification is the autofix. Without one, the candidates
 * that remove the finding are suggestions, provided that they add no finding or say what remains to be done.
 *
 * @param candidates - The candidates for each finding of one rule, best first.
 */
export function offersFor<MessageIds extends string>(
  candidates: ReadonlyMap<Finding, readonly Candidate<MessageIds>[]>,
  analysis: Analysis,
  context: Context,
): ReadonlyMap<Finding, Offer<MessageIds>> {
  const isSafe = (one: Candidate<string>): boolean =>
    one.isSafe === true && !losesComment(context.sourceCode, one.change);
  const options = [...candidates].map(([finding, all]) =>
    all.map((one) => ({ resolves: [finding], ...one, finding, isSafe: isSafe(one) })),
  );
  const offers = new Map<Finding, Offer<MessageIds>>();
  const pending = disjointBatches(options.flatMap((all) => all.find((one) => one.isSafe) ?? []));
  for (let count = 0; count < MAX_BATCHES && pending.length > 0; count++) {
    const batch = pending.shift() ?? [];
    const verdict = verdictOn(batch, analysis, context);
    const half = Math.ceil(batch.length / 2);
    if (verdict?.status === 'verified')
      for (const [finding, fix] of autofixes(batch, analysis, context)) offers.set(finding, { fix });
    else if (verdict && batch.length > 1) pending.unshift(batch.slice(0, half), batch.slice(half));
  }

  const open = options.filter(([first]) => first && !offers.has(first.finding));
  const isUntried = (option: Option<MessageIds>): boolean =>
    !option.isSafe && !option.rebinds && !stateOf(analysis).verdicts.has(keyOf(option));
  for (const batch of disjointBatches(open.flatMap((all) => all.slice(0, 1)).filter(isUntried)))
    verdictOn(batch, analysis, context);
  for (const all of open) if (all[0]) offers.set(all[0].finding, offerAmong(all, analysis, context));
  return offers;
}

/** Tries the options of one finding in turn. */
function offerAmong<Ids extends string>(
  options: readonly Option<Ids>[],
  analysis: Analysis,
  context: Context,
): Offer<Ids> {
  const suggest: TSESLint.SuggestionReportDescriptor<Ids>[] = [];
  for (const option of options) {
    const { finding, change, data, followUps = {}, isSafe, isLastResort } = option;
    if (isLastResort && suggest.length > 0) continue;
    const verdict = verdictOn([option], analysis, context);
    if (!verdict || verdict.status === 'rejected') continue;
    if (isSafe && verdict.status === 'verified')
      return { fix: autofixes([option], analysis, context)[0]?.[1] ?? null };
    const messages = [...verdict.newKinds].map((kind) => followUps[kind] ?? followUps.any);
    if (messages.includes(undefined)) continue;
    const [start, end] = (enclosingFunction(finding.call) ?? finding.call).range;
    const remaining = verdict.unrecovered.some((call) => start <= call && call < end) ? REMAINING : '';
    const fix = fixOf(change, context.sourceCode);
    suggest.push({ messageId: messages[0] ?? option.messageId, data: { ...data, remaining }, fix });
  }
  return { suggest };
}

/** Splits changes into batches that ESLint can apply in one pass: within a batch no two of them touch. */
function disjointBatches<Item extends { readonly change: Change }>(items: readonly Item[]): Item[][] {
  const batches: { items: Item[]; end: number }[] = [];
  for (const item of items.toSorted((a, b) => spanOf(a.change)[0] - spanOf(b.change)[0])) {
    const [start, end] = spanOf(item.change);
    let batch = batches.find((one) => one.end < start);
    if (!batch) batches.push((batch = { items: [], end }));
    batch.items.push(item);
    batch.end = end;
  }
  return batches.map((batch) => batch.items);
}

/**
 * The autofixes for changes that were verified together. Changes that were verified apart must not be applied to one function in the same
 * pass. ESLint skips a fix that overlaps another, so a fix is widened to its whole function. One batch per function is exempt: the first
 * with several changes in it.
 */
function autofixes(
  batch: readonly Option<string>[],
  analysis: Analysis,
  { sourceCode: source }: Context,
): [Finding, TSESLint.ReportFixFunction][] {
  const { sharedUnits } = stateOf(analysis);
  const units = batch.map(({ change }) => unitOf(source, spanOf(change)));
  const shared = new Set(
    units.filter((unit, index) => units.indexOf(unit) < index && !sharedUnits.has(unit)),
  );
  for (const unit of shared) sharedUnits.add(unit);
  return batch.map(({ finding, change }, index) => {
    const unit = units[index] ?? source.ast;
    const bounds =
      shared.has(unit) || unit === source.ast ? [] : unit.range.map((offset) => inserted(offset));
    return [finding, fixOf([...bounds, ...change], source)];
  });
}

/** The innermost function around a range that is not an inline callback; else the outermost callback, or the program. */
function unitOf(source: Source, [start, end]: TSESTree.Range): TSESTree.Node {
  const node = source.getNodeByRangeIndex(start) ?? source.ast;
  const around = [...source.getAncestors(node), node]
    .filter(isFunction)
    .filter(({ range }) => end <= range[1]);
  return around.findLast(({ parent }) => !('arguments' in parent)) ?? around[0] ?? source.ast;
}

const fixOf =
  (change: Change, { text }: Source): TSESLint.ReportFixFunction =>
  (fixer) =>
    inOrder(change).map((edit) =>
      fixer.replaceTextRange(edit.range, edit.pieces.map((piece) => textOf(text, piece)).join('')),
    );
