/*
 * Builds the data of the handling map, which the command `map` prints: what follows each error of each call.
 * A timeline is the list of steps that follow one error (timelines.ts).
 * This file groups the timelines by transaction and by call, and attaches each finding to its call:
 *
 *   the transaction that begins on line 2                   a Group
 *     send() on line 4                                      a Handling
 *       TimeoutException: is caught, sends again            a Timeline
 *       any other error: is caught, closes, is rethrown     a Timeline
 *       the finding `resend`, for TimeoutException          a Coverage
 *     commit() on line 8                                    a Handling
 *
 * Timelines come from a second run, which keeps errors apart that the first run joins. It has more states,
 * and reaches its limits sooner, so the findings are those of the first run, the one that the rules see. The
 * two runs share no `Site` objects, so a finding's call is looked up by its place in the source (`siteKey`).
 */
import type { TSESLint } from '@typescript-eslint/utils';
import { onceByKey } from '../../../support/memoize.ts';
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import type { OperationCall } from '../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { maskOf, type VariantTable } from '../../domain/variants.ts';
import { readSource } from '../../project/file-system.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { runWithContracts } from '../runs/contracts.ts';
import { DOUBT_REASONS } from './doubt-reasons.ts';
import { errorIdOf, nodeOf, type Nodes } from '../findings/findings.ts';
import { limitsOf } from '../reached-limits.ts';
import { locationKey } from '../line-key.ts';
import { isSameMistake, supersedes } from '../findings/precedence.ts';
import type { Analysis, Finding, ReachedLimit } from '../../result.ts';
import type { Environment, Run } from '../runs/run-checks.ts';
import type {
  MistakeCoverage,
  TextPosition,
  Timeline,
  RecordedTransaction,
  Timelines,
} from '../../timeline-result.ts';
import { TimelineRecorder, type TimelineNode } from './timelines.ts';

/** What follows the errors of one call. A `mask` in it selects some of their variants. */
interface Handling {
  readonly timelines: Timeline[];
  readonly coverage: MistakeCoverage<Finding>[];
}

/** A transaction, while its calls are being collected. */
interface Group extends Omit<RecordedTransaction<Finding>, 'calls'> {
  readonly calls: Map<string, Handling & { table: VariantTable; at: TextPosition; text: string }>;
  /** What follows the application's own errors in this transaction. */
  readonly applicationErrors: Handling;
  /** The findings that need no error, such as an early return. */
  readonly withoutError: MistakeCoverage<Finding>[];
}

/** The locations of a site and of its callers, which are the same in both runs. */
const siteKey = (site: Site): string => `${site.caller ? siteKey(site.caller) : ''} ${locationKey(site.at)}`;

const nodesUnder = (node: TimelineNode): TimelineNode[] => [node, ...node.children.flatMap(nodesUnder)];

/**
 * The timelines in the trees of one call, in all its calling contexts. The engine cuts a path that repeats
 * another, such as the next level of a recursion, so a timeline without an end is kept only for the variants
 * that went no further in any context.
 */
function timelinesUnder(
  trees: readonly TimelineNode[],
  positionOf: (site: Site) => TextPosition,
): Timeline[] {
  const nodes = trees.flatMap(nodesUnder);
  const stepsKeyOf = ({ steps }: TimelineNode): string =>
    steps.map(([kind, site]) => `${kind} ${locationKey(site.at)}`).join();

  /** For each sequence of steps, the variants that end after it or go on from it, in any context. */
  const followed = new Map<string, bigint>();
  for (const node of nodes) {
    const key = stepsKeyOf(node);
    const ended = (followed.get(key) ?? 0n) | node.certain | node.doubtful;
    followed.set(
      key,
      node.children.reduce((mask, { reached }) => mask | reached, ended),
    );
  }

  const timelines: Timeline[] = [];
  for (const node of nodes) {
    const { certain, doubtful, reached, doubt } = node;
    const wentNoFurther = reached & ~(followed.get(stepsKeyOf(node)) ?? 0n);
    const mask = certain | doubtful | wentNoFurther;
    if (mask === 0n) continue;

    timelines.push({
      steps: node.steps.flatMap(([kind, site, reason]) =>
        kind === 'throws' ? [] : { kind, reason, at: positionOf(site) },
      ),
      mask,
      uncertain: doubtful & ~certain,
      doubt: doubt && { kind: 'unseen', reason: DOUBT_REASONS[doubt.reason], at: positionOf(doubt.site) },
    });
  }
  return timelines;
}

const leftOpenVariants = ({ timelines }: Handling): bigint =>
  timelines.reduce(
    (all, { steps, mask }) => (steps.some(({ kind }) => kind === 'left-open') ? all | mask : all),
    0n,
  );

class Transactions {
  readonly #groups = new Map<string, Group>();
  /** The operations of the second run, by their `siteKey`. */
  readonly #calls = new Map<string, OperationCall[]>();
  readonly #textOf: (file: string) => string;

  private readonly linted: { readonly file: string; readonly text: string };
  private readonly nodes: Nodes;
  private readonly recorder: TimelineRecorder;

  constructor(
    linted: { readonly file: string; readonly text: string },
    nodes: Nodes,
    recorder: TimelineRecorder,
  ) {
    this.linted = linted;
    this.nodes = nodes;
    this.recorder = recorder;
    this.#textOf = onceByKey((file: string) =>
      file === linted.file ? linted.text : (readSource(file) ?? ''),
    );
    for (const call of recorder.operations) this.#calls.getOrInsert(siteKey(call.site), []).push(call);

    const trees = new Map<Handling, TimelineNode[]>();
    for (const { origin, client, tree } of recorder.groups) {
      if (origin.call) {
        trees.getOrInsert(this.#handlingOf(origin.call), []).push(tree);
      } else if (client && !origin.commit) {
        // An error of the application itself, before the commit
        const group = this.#group('transaction', client, origin.begin, origin.site);
        trees.getOrInsert(group.applicationErrors, []).push(tree);
      }
    }
    for (const [{ timelines }, all] of trees) timelines.push(...timelinesUnder(all, this.#positionOf));
  }

  readonly #positionOf = (site: Site): TextPosition => {
    const { file, line, column } = userSite(site).at;
    return { ...(file !== this.linted.file && { file }), line, column: column + 1 };
  };

  /** Finds or creates a group. A begin in another file gets one for each call in the analysed file. */
  #group(kind: Group['kind'], client: Group['client'], begin: Site | undefined, inside: Site): Group {
    const anchor = begin ? userSite(begin) : entrySiteOf(inside);
    const node = nodeOf(this.nodes, anchor);
    const key = `${kind} ${client} ${locationKey(anchor.at)} ${node?.range.join() ?? siteKey(entrySiteOf(anchor))}`;
    const group = this.#groups.get(key) ?? {
      kind,
      client,
      begin: begin && this.#positionOf(begin),
      node,
      calls: new Map(),
      applicationErrors: { timelines: [], coverage: [] },
      withoutError: [],
    };
    this.#groups.set(key, group);
    return group;
  }

  #groupOf({ site, begin, table: { client, operation } }: OperationCall): Group {
    if (operation === 'init') return this.#group('producer', client, site, site);
    // The abort after a failed begin belongs to the transaction that it ends on other paths.
    const known = begin ?? this.#calls.get(siteKey(site))?.find((call) => call.begin)?.begin;
    return this.#group('transaction', client, known, site);
  }

  #handlingOf(call: OperationCall): Handling {
    const { calls } = this.#groupOf(call);
    const { site, table } = call;
    const { at } = userSite(site);
    const key = `${locationKey(at)} ${table.operation} ${table.style}`;
    const text = this.#textOf(at.file).slice(at.start, at.end);
    const handling = calls.get(key) ?? {
      table,
      at: this.#positionOf(site),
      text,
      timelines: [],
      coverage: [],
    };
    calls.set(key, handling);
    return handling;
  }

  /**
   * Attaches the finding of an open transaction to each error that leaves it open, except those that break
   * the producer. If there is none, or a path without errors leaves it open too, the transaction gets it.
   */
  #attachLeftOpen(begin: OperationCall, finding: Finding | undefined): void {
    const { calls, applicationErrors, withoutError } = this.#groupOf(begin);
    const attach = ({ coverage }: Handling, mask: bigint): boolean => {
      if (mask !== 0n) coverage.push({ finding, kind: 'left-open', mask });
      return mask !== 0n;
    };
    const attached = [
      attach(applicationErrors, leftOpenVariants(applicationErrors)),
      ...[...calls.values()].map((call) =>
        attach(call, leftOpenVariants(call) & ~maskOf(call.table, 'application-recoverable')),
      ),
    ];
    const needsNoError = [...this.recorder.leftOpen].some((site) => siteKey(site) === siteKey(begin.site));
    if (needsNoError || !attached.includes(true)) withoutError.push({ finding, kind: 'left-open', mask: 0n });
  }

  /** Attaches a report of a check to the call whose error causes it, or else to its transaction. */
  attach({ kind, origin, call: site, client }: CheckReport, finding: Finding | undefined): void {
    if (origin) {
      const { coverage } = origin.call
        ? this.#handlingOf(origin.call)
        : this.#group('transaction', client, origin.begin, origin.site).applicationErrors;
      coverage.push({ finding, kind, mask: origin.mask });
      return;
    }
    for (const call of this.#calls.get(siteKey(site)) ?? []) {
      if (kind === 'left-open') {
        this.#attachLeftOpen(call, finding);
      } else if (kind === 'floating') {
        this.#handlingOf(call).coverage.push({ finding, kind, mask: call.table.all });
      } else {
        this.#groupOf(call).withoutError.push({ finding, kind, mask: 0n });
      }
    }
  }

  /** The transactions with a timeline, if the analysed file leads to them or has one of their calls. */
  get all(): RecordedTransaction<Finding>[] {
    return [...this.#groups.values()]
      .map((group) => ({
        ...group,
        calls: [...group.calls.values()].filter(({ timelines }) => timelines.length > 0),
      }))
      .filter(
        // A position has a `file` only if it is outside the analysed file.
        ({ calls, node }) => calls.length > 0 && (node !== undefined || calls.some(({ at }) => !at.file)),
      );
  }
}

/** The finding that is reported for a check's report: its own, or one that supersedes it. */
export function reportedFor(
  { kind, site, origin }: CheckReport,
  nodes: Nodes,
  { findings, allFindings }: Pick<Analysis, 'findings' | 'allFindings'>,
): Finding | undefined {
  const node = nodeOf(nodes, site);
  const error = origin?.call && errorIdOf(nodes, origin.site, origin.call.table.operation);
  const related = reachableFrom(
    allFindings.filter((other) => other.kind === kind && other.node === node && other.error === error),
    (finding) => allFindings.filter((other) => isSameMistake(other, finding) || supersedes(other, finding)),
  );
  return [...related].find((finding) => findings.includes(finding));
}

/** Runs a module again with the timeline recorder. `run` is the run that has given the findings. */
export function timelinesOf(
  run: Run,
  { text, ast }: Readonly<TSESLint.SourceCode>,
  nodes: Nodes,
  analysis: Pick<Analysis, 'findings' | 'allFindings'>,
  environment: Environment,
): Timelines<Finding, ReachedLimit> {
  const { linted } = run.project;
  const recorder = new TimelineRecorder();
  const recorded = runWithContracts(
    linted,
    { ...environment, wiringFiles: run.wiringFiles },
    recorder.observe,
  );
  const transactions = new Transactions({ file: linted.file, text }, nodes, recorder);
  // Only this run follows the failed abort of an imported transaction.
  const imported = recorded.reports.filter(
    ({ operation, call }) => operation === 'abort' && userSite(call).at.file !== linted.file,
  );
  for (const report of [...run.reports, ...imported]) {
    transactions.attach(report, reportedFor(report, nodes, analysis));
  }
  return { transactions: transactions.all, limits: limitsOf(recorded, nodes, ast) };
}
