import type { TSESLint, TSESTree } from '@typescript-eslint/utils';
import { analyse, analysisOf, type Analysis } from '../flow/analysis.js';
import type { Finding, FindingKind } from '../flow/finding.js';
import { oncePer } from '../memo.js';
import { type ChangedText, isConsistent, type Change, inOrder } from './change.js';
import { keepsItsParser, reparsed } from './reparsed.js';
import { textInQuestion } from './text-in-question.js';

type Context = Readonly<TSESLint.RuleContext<string, readonly unknown[]>>;
type Source = Readonly<TSESLint.SourceCode>;

/** What the analysis says of a changed text. */
export interface Verdict {
  readonly is:
    /** The finding is gone, and no other has come. */
    | 'sound'
    /** The finding is gone, but something else is wrong now, or cannot be told. */
    | 'doubtful'
    /** The finding is still there, or the text does not parse, or there were too many before it. */
    | 'useless'
    /** The changed text could not be looked at. */
    | 'unknown';
  /** What is reported now and was not wrong before. */
  readonly brings: ReadonlySet<FindingKind>;
}

const without = (is: Verdict['is']): Verdict => ({ is, brings: new Set() });

/**
 * How much the changed texts of one file may cost together: tokens that are read, and steps that their analyses take. In a
 * file with so many mistakes the later ones get their fixes when the first ones are gone.
 */
const MOST_PER_FILE = { tokens: 10_000, steps: 50_000 };

const costOf = oncePer<Source, [], typeof MOST_PER_FILE>(() => ({ tokens: 0, steps: 0 }));

/** Whether the changed texts of a file have cost so much that no further one is looked at. */
export function isSpent(sourceCode: Source): boolean {
  const { tokens, steps } = costOf(sourceCode);
  return tokens > MOST_PER_FILE.tokens || steps > MOST_PER_FILE.steps;
}

const verdictsOn = oncePer<Finding, [], Map<string, Verdict>>(() => new Map());

/**
 * Changes the text, analyses it anew, and compares.
 *
 * @param change - What to change.
 * @param finding - The finding that is to be gone.
 * @param context - The context of the rule that reports it.
 * @returns What the analysis says of the changed text.
 */
export function verdictOn(change: Change, finding: Finding, context: Context): Verdict {
  const { sourceCode } = context;
  if (!isConsistent(change)) return without('useless');
  const analysis = analysisOf(sourceCode, context);
  if (!analysis) return without('unknown');
  const known = verdictsOn(finding);
  const key = JSON.stringify(inOrder(change));
  let verdict = known.get(key);
  if (!verdict) known.set(key, (verdict = judged(change, finding, analysis, context)));
  return verdict;
}

function judged(change: Change, finding: Finding, analysis: Analysis, context: Context): Verdict {
  const { sourceCode } = context;
  const before = baselineOf(analysis, context);
  if (!before) return without('unknown');
  if (isSpent(sourceCode)) return without('useless');
  const changed = textInQuestion(analysis, change);
  const source = reparsed(changed.text, context);
  if (!source) return without(isReadable(sourceCode, context) ? 'useless' : 'unknown');
  const after = analyse(source, context);
  const cost = costOf(sourceCode);
  cost.tokens += source.ast.tokens.length;
  cost.steps += after.interpreter.steps;
  const old = marksOf(before, (offset) => offset);
  const now = marksOf(after, (offset) => changed.oldPlace(offset));
  const own = markOf(finding, (offset) => offset);
  const brings = broughtBy(after, old, now);
  if (!before.interpreter.exhausted && after.interpreter.exhausted) return { is: 'doubtful', brings };
  if (!old.has(own)) return without('unknown');
  if (now.has(own)) return without('useless');
  // Who no longer sends again leaves the transaction as it is; where nothing in view then ends it, a person has to look.
  if (finding.kind === 'resend' && after.interpreter.leftToHolders.size > 0)
    return { is: 'doubtful', brings };
  if (before.interpreter.exhausted || !bindsTheSame(before.origins.sourceCode, source, changed))
    return { is: 'doubtful', brings };
  for (const [mark, { nodes, rows }] of now) {
    const known = old.get(mark);
    if (!known || known.nodes.size < nodes.size) return { is: 'doubtful', brings };
    // What an outer handler did with some errors it now does with those of this one, too.
    if (!mark.startsWith('swallowed') && [...rows].some((row) => !known.rows.has(row)))
      return { is: 'doubtful', brings };
  }
  return without('sound');
}

/** The kinds of what is reported of a changed text and was not found before: what another finding had silenced was. */
function broughtBy(after: Analysis, old: Marks, now: Marks): ReadonlySet<FindingKind> {
  const brings = new Set<FindingKind>();
  for (const [mark, { nodes }] of now) {
    if ((old.get(mark)?.nodes.size ?? 0) >= nodes.size) continue;
    for (const { kind, node } of after.findings)
      if (mark.startsWith(`${kind} `) && nodes.has(node)) brings.add(kind);
  }
  return brings;
}

/** The analysis to compare with: without types, which a changed text has not, and of what the same parser has read. */
const baselineOf = oncePer((analysis: Analysis, context: Context): Analysis | undefined => {
  if (!analysis.origins.settings.types && !keepsItsParser(context)) return analysis;
  const source = keepsItsParser(context) ? reparsed(context.sourceCode.text, context) : context.sourceCode;
  return source && analyse(source, context);
});

/** Whether the file's own text can be parsed again. */
const isReadable = oncePer(({ text }: Source, context: Context) => reparsed(text, context) !== undefined);

interface Mark {
  readonly nodes: Set<TSESTree.Node>;
  readonly rows: Set<string>;
}

type Marks = ReadonlyMap<string, Mark>;

/** What is found where, in the places of the old text: also what a more specific finding silences. */
function marksOf({ interpreter }: Analysis, place: (offset: number) => number | undefined): Marks {
  const marks = new Map<string, Mark>();
  for (const finding of interpreter.findings.all) {
    const name = markOf(finding, place);
    let mark = marks.get(name);
    if (!mark) marks.set(name, (mark = { nodes: new Set(), rows: new Set() }));
    mark.nodes.add(finding.node);
    for (const row of finding.rows) mark.rows.add(row);
  }
  return marks;
}

const markOf = ({ kind, node }: Finding, place: (offset: number) => number | undefined): string =>
  `${kind} ${place(node.range[0]) ?? 'new'}`;

/** Whether every name that the change keeps still stands for the same variable. */
function bindsTheSame(before: Source, after: Source, changed: ChangedText): boolean {
  const declarations = declarationsIn(before);
  for (const [identifier, declaration] of declarationsIn(after)) {
    const old = changed.oldOffset(identifier);
    if (old === undefined) continue;
    const meant = declaration === undefined ? undefined : changed.oldPlace(declaration);
    if (declarations.has(old) && declarations.get(old) !== meant) return false;
  }
  return true;
}

/** Where each name is declared, by where it is read or written. */
const declarationsIn = oncePer((source: Source): ReadonlyMap<number, number | undefined> => {
  const declarations = new Map<number, number | undefined>();
  for (const scope of source.scopeManager?.scopes ?? [])
    for (const { identifier, resolved } of scope.references)
      declarations.set(identifier.range[0], (resolved?.identifiers[0] ?? resolved?.defs[0]?.name)?.range[0]);
  return declarations;
});
