/*
 * Turns the candidates for one rule's findings into autofixes and suggestions. The best safe candidates of all findings are verified
 * together, so that `--fix` repairs any number of mistakes in one pass for the cost of one analysis. A batch that fails is bisected. The
 * remaining candidates are verified one at a time while the file's budget lasts.
 */
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import type { Analysis, Finding } from '../analysis/result.js';
import { oncePer } from '../cache/memoize.js';
import type { Candidate } from './candidate.js';
import { inOrder, inserted, newText, type Change } from './editing/change.js';
import { namedFunction } from './editing/statements.js';
import { expectedCost, verify, type Verdict } from './verification/verify.js';

type Source = Readonly<TSESLint.SourceCode>;
type Context = Readonly<TSESLint.RuleContext<string, readonly unknown[]>>;

/** What a report offers. */
export type Offer<MessageIds extends string> = Pick<TSESLint.ReportDescriptor<MessageIds>, 'fix' | 'suggest'>;

/** A candidate together with its finding. */
type Option<MessageIds extends string> = Candidate<MessageIds> & { readonly finding: Finding };

/** The analyses that one rule may spend on batches in one file: enough to isolate a failing change among a hundred. */
const MAX_BATCHES = 16;

/** The part of a file's budget that all rules may spend on single candidates. Later findings get their offers once earlier ones are gone. */
const MAX_SINGLE_STEPS = 30_000;

/** Fills `{{remaining}}` in the message of a suggestion after which a broken producer can stay in use. */
const REMAINING = ' A broken producer must still be recreated.';

const stateOf = oncePer<
  Source,
  [],
  { steps: number; singleSteps: number; readonly sharedUnits: Set<TSESTree.Node> }
>(() => ({
  steps: 0,
  singleSteps: 0,
  sharedUnits: new Set(),
}));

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
  const { sourceCode } = context;
  const state = stateOf(sourceCode);
  const options = [...candidates].map(([finding, all]) => all.map((one) => ({ ...one, finding })));
  const verdicts = new Map<Option<MessageIds>, Verdict>();
  const offers = new Map<Finding, Offer<MessageIds>>();

  /** Undefined if it would take more steps than `allowed`, or than the file has left. */
  function verifyWithin(allowed: number, batch: readonly Option<MessageIds>[]): Verdict | undefined {
    const left = Math.min(allowed, analysis.budget.left - state.steps);
    if (left <= 0 || expectedCost(batch, analysis) > left) return undefined;
    const verdict = verify(batch, analysis, context);
    state.steps += verdict.cost;
    return verdict;
  }

  const pending = disjointBatches(options.flatMap((all) => all.find(({ isSafe }) => isSafe) ?? []));
  for (
    let count = 0, batch = pending.shift();
    batch && count < MAX_BATCHES;
    count++, batch = pending.shift()
  ) {
    const verdict = verifyWithin(Infinity, batch);
    if (!verdict) continue;
    const half = Math.ceil(batch.length / 2);
    if (verdict.status === 'verified')
      for (const [finding, fix] of autofixes(batch, sourceCode)) offers.set(finding, { fix });
    else if (batch.length > 1) pending.unshift(batch.slice(0, half), batch.slice(half));
    else for (const option of batch) verdicts.set(option, verdict);
  }

  function verdictOn(option: Option<MessageIds>): Verdict | undefined {
    if (verdicts.has(option)) return verdicts.get(option);
    const verdict = verifyWithin(MAX_SINGLE_STEPS - state.singleSteps, [option]);
    state.singleSteps += verdict?.cost ?? 0;
    return verdict;
  }

  for (const all of options) {
    const suggest: TSESLint.ReportSuggestionArray<MessageIds>[number][] = [];
    for (const option of all) {
      const { finding, change, data, followUps } = option;
      if (offers.get(finding)?.fix) break;
      if (option.isLastResort === true && suggest.length > 0) continue;
      const verdict = verdictOn(option);
      if (!verdict || verdict.status === 'rejected') continue;
      if (option.isSafe && verdict.status === 'verified') {
        for (const [, fix] of autofixes([option], sourceCode)) offers.set(finding, { fix });
        break;
      }
      const messages = [...verdict.newKinds].map((kind) => followUps?.[kind] ?? followUps?.any);
      if (messages.includes(undefined)) continue;
      suggest.push({
        messageId: messages[0] ?? option.messageId,
        data: { ...data, remaining: verdict.keepsProducer ? REMAINING : '' },
        fix: fixOf(change, sourceCode),
      });
      offers.set(finding, { suggest });
    }
  }
  return offers;
}

const spanOf = (change: Change): TSESTree.Range => [
  Math.min(...change.map(({ range }) => range[0])),
  Math.max(...change.map(({ range }) => range[1])),
];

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
  source: Source,
): [Finding, TSESLint.ReportFixFunction][] {
  const { sharedUnits } = stateOf(source);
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

/** The named function around a range, or the program. */
function unitOf(source: Source, [start, end]: TSESTree.Range): TSESTree.Node {
  let node: TSESTree.Node | undefined = source.getNodeByRangeIndex(start) ?? undefined;
  while (node && (node.range[0] > start || node.range[1] < end)) node = node.parent;
  return (node && namedFunction(node)) ?? source.ast;
}

const fixOf =
  (change: Change, { text }: Source): TSESLint.ReportFixFunction =>
  (fixer) =>
    inOrder(change).map((edit) => fixer.replaceTextRange(edit.range, newText(text, edit)));
