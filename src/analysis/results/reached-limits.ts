/* For each limit that an analysis has reached, chooses the node of the linted file at which to report it. */
import {
  MAX_CALL_DEPTH,
  MAX_FILE_BYTES,
  MAX_LOADED_FILES,
  MAX_ROWS,
  MAX_STATES,
} from '../coverage-limits.ts';
import { userSite } from '../checks/queries/report-sites.ts';
import { encloses, entrySiteOf, type Site } from '../domain/sites.ts';
import type { Gap, Limit } from '../engine/limits/ledger.ts';
import { gapsAt } from '../engine/limits/gaps.ts';
import type { Location } from '../ir/instructions.ts';
import { isModelCode } from '../project/project.ts';
import { namesBegin } from '../selection/relevance.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { nodeOf, remoteLocationOf, type Nodes } from './findings/findings.ts';
import { unsearchedEntries } from './footprint.ts';
import type { ReachedLimit } from '../result.ts';
import { transactionSitesOf } from './runs/operation-records.ts';
import type { Run } from './runs/run-checks.ts';

const MAXIMA = {
  states: MAX_STATES,
  depth: MAX_CALL_DEPTH,
  steps: undefined,
  rows: MAX_ROWS,
  recursion: undefined,
  files: MAX_LOADED_FILES,
  size: MAX_FILE_BYTES,
};

/** The named functions, or else the top levels, in which a run has dropped paths. */
export function prunedFunctionsOf({ ledger, intended, project }: Run): Location[] {
  const sites = [...ledger.sitesOf('pruned'), ...(intended?.ledger.sitesOf('pruned') ?? [])];
  const places = new Set(sites.map((site) => (site.chain.findLast(({ at }) => !isModelCode(at)) ?? site).at));
  const functions = [...places].map(
    (at) =>
      project
        .moduleOf(at.file)
        ?.functions.findLast((fn) => (fn.name !== undefined || fn.depth <= 1) && encloses(fn.at, at))?.at ??
      at,
  );
  return [...new Set(functions)].sort((a, b) => a.file.localeCompare(b.file, 'en') || a.start - b.start);
}

export function gapsAtNode(run: Run, { range: [start, end] }: TSESTree.Node): Set<Gap> {
  const at = { file: run.project.linted.file, start, end };
  const gaps = gapsAt(run, at);
  if (run.intended && gapsAt(run.intended, at).has('pruned')) gaps.add('pruned');
  // Any entry point may need a file that was not loaded.
  if (run.project.limits.length > 0) gaps.add('limit');
  return gaps;
}

const hasTransaction = (run: Run): boolean =>
  transactionSitesOf(run).length > 0 || namesBegin(run.project.linted.main);

/** Limits with the same key are reported once: some kinds per file, and the others per entry point. */
function limitKeyOf({ kind, site }: Limit): string {
  if (kind === 'rows' || kind === 'recursion') return `${userSite(site).at.file} ${kind}`;
  const { at } = entrySiteOf(site);
  return `${at.file} ${at.start}`;
}

/**
 * Where the steps or states run out depends on all the code before, so such a limit is reported at its entry
 * point. If that is the top level or in another file, the limit is reported at its first operation.
 */
function siteToReportAt(
  entry: Site,
  firstOperation: Site | undefined,
  nodes: Nodes,
  ast: TSESTree.Program,
): Site | undefined {
  const isFunction = nodes.has(entry.at) && nodes.get(entry.at) !== ast;
  return isFunction ? entry : firstOperation;
}

/** The limits at which the execution of the file's own entry points was cut. */
function executionLimitsOf(run: Run, nodes: Nodes, ast: TSESTree.Program): ReachedLimit[] {
  const operations = transactionSitesOf(run);

  function reportOf({ kind, site, mayHideMistake }: Limit): ReachedLimit | undefined {
    const entry = entrySiteOf(site);
    const firstOperation = operations.find((operation) => entrySiteOf(operation) === entry);
    const cutsTransaction = kind === 'steps' && firstOperation !== undefined;
    if (!mayHideMistake && !cutsTransaction) return undefined; // no transaction is involved

    const isReportedAtEntry = kind === 'states' || kind === 'steps';
    const node =
      nodeOf(nodes, isReportedAtEntry ? siteToReportAt(entry, firstOperation, nodes, ast) : site) ?? ast;
    // `import './tables.js'` may reach a limit in that file's top level. If the linted file has no
    // transaction, that is reported only when tables.js is linted.
    if ((node === ast || node.type === T.ImportDeclaration) && !hasTransaction(run)) return undefined;
    const remote = isReportedAtEntry
      ? undefined
      : remoteLocationOf(run.project.linted.file, userSite(site).at);
    return { kind, maximum: MAXIMA[kind], node, remote };
  }

  const found = new Map<string, ReachedLimit>();
  for (const limit of run.ledger.limits) {
    if (limit.isInCaller || found.has(limitKeyOf(limit))) continue;
    const reached = reportOf(limit);
    if (reached) found.set(limitKeyOf(limit), reached);
  }
  return [...found.values()];
}

/** The limits that have kept a caller's entry points from being searched for a transaction. */
function callerLimitsOf(run: Run, nodes: Nodes, ast: TSESTree.Program): ReachedLimit[] {
  const byStart = new Map<number, ReachedLimit>();
  for (const at of unsearchedEntries(run)) {
    const kind = run.ledger.limits.find(({ site }) => entrySiteOf(site).at === at)?.kind ?? 'steps';
    const node = nodes.get(at) ?? ast;
    byStart.set(at.start, { kind, maximum: MAXIMA[kind], node, remote: undefined, isInCaller: true });
  }
  return [...byStart.values()];
}

/** `'./bus.js'` in `import bus from './bus.js'` and in `require('./bus.js')`. */
function specifierOf(node: TSESTree.Node): string | undefined {
  if (node.type === T.ImportDeclaration) return node.source.value;
  const argument = node.type === T.CallExpression ? node.arguments[0] : undefined;
  return argument?.type === T.Literal ? String(argument.value) : undefined;
}

/** The files that were not loaded. Each is reported at its import, or else at the first operation. */
function fileLimitsOf(run: Run, nodes: Nodes, ast: TSESTree.Program): ReachedLimit[] {
  const { project } = run;
  const { file: linted } = project.linted;
  if (project.limits.length === 0 || !hasTransaction(run)) return [];
  const importOf = (file: string): TSESTree.Node | undefined =>
    [...ast.body, ...nodes.values()].find((node) => {
      const specifier = specifierOf(node);
      const target = specifier === undefined ? undefined : project.resolve(specifier, linted);
      return target?.kind === 'file' && target.file === file;
    });
  const found = new Map<string, ReachedLimit>();
  for (const { kind, file } of project.limits) {
    const key = kind === 'files' ? kind : file;
    if (found.has(key)) continue;
    const node = importOf(file) ?? nodeOf(nodes, transactionSitesOf(run)[0]) ?? ast;
    found.set(key, {
      kind,
      maximum: MAXIMA[kind],
      node,
      remote: remoteLocationOf(linted, { file, line: 1 }),
    });
  }
  return [...found.values()];
}

export const limitsOf = (run: Run, nodes: Nodes, ast: TSESTree.Program): ReachedLimit[] => [
  ...executionLimitsOf(run, nodes, ast),
  ...callerLimitsOf(run, nodes, ast),
  ...fileLimitsOf(run, nodes, ast),
];
