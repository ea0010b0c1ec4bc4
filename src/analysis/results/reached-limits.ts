/* Places the limits that an analysis has reached in the linted file. */
import {
  MAX_CALL_DEPTH,
  MAX_FILE_BYTES,
  MAX_LOADED_FILES,
  MAX_ROWS,
  MAX_STATES,
} from '../coverage-limits.js';
import { userSite } from '../checks/queries/places.js';
import { isOfTransaction } from '../domain/errors.js';
import { contains, entrySiteOf } from '../domain/sites.js';
import type { Gap } from '../engine/coverage.js';
import { gapsAt } from '../engine/gaps.js';
import type { Location } from '../ir/instructions.js';
import type { FileLimit } from '../project/project.js';
import { namesBegin } from '../selection/relevance.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { nodeOf, remoteLocationOf, type Nodes } from './findings/findings.js';
import { unsearchedEntries } from './footprint.js';
import type { ReachedLimit } from '../result.js';
import type { Run } from './runs/run-checks.js';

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
export function prunedFunctionsOf({ droppedPaths, intended, project }: Run): Location[] {
  const functions = [...droppedPaths, ...(intended?.droppedPaths ?? [])].map(
    (at) =>
      project
        .moduleOf(at.file)
        ?.functions.findLast((fn) => (fn.name !== undefined || fn.depth <= 1) && contains(fn.at, at))?.at ??
      at,
  );
  return [...new Set(functions)].sort((a, b) => a.file.localeCompare(b.file, 'en') || a.start - b.start);
}

export function gapsAtNode(run: Run, { range: [start, end] }: TSESTree.Node): Set<Gap> {
  const at = { file: run.project.linted.file, start, end };
  const gaps = gapsAt(run, at);
  if (run.intended && gapsAt(run.intended, at).has('pruned')) gaps.add('pruned');
  // Any entry point may need a file that was not loaded.
  if (run.project.limits.length > 0) gaps.add('cut');
  return gaps;
}

export function limitsOf(run: Run, nodes: Nodes, ast: TSESTree.Program): ReachedLimit[] {
  const { project } = run;
  const { file: linted } = project.linted;
  const transactional = [...run.operations.values()].filter(isOfTransaction);
  const hasTransaction = transactional.length > 0 || namesBegin(project.linted.main);
  const found = new Map<string, ReachedLimit>();
  for (const { kind, site, mayHideMistake, isInCaller } of run.limits) {
    if (isInCaller) continue;
    const entry = entrySiteOf(site);
    const isOncePerFile = kind === 'rows' || kind === 'recursion';
    const { at } = isOncePerFile ? userSite(site) : entry;
    const key = `${at.file} ${isOncePerFile ? kind : at.start}`;
    if (found.has(key)) continue;
    // Where the work runs out depends on all the code before, so the entry point is reported, or else its
    // first operation.
    const first = transactional.find((call) => entrySiteOf(call.site) === entry)?.site;
    if (!mayHideMistake && !(kind === 'steps' && first)) continue;
    const isFunction = nodes.has(entry.at) && nodes.get(entry.at) !== ast;
    const isAtSite = kind !== 'states' && kind !== 'steps';
    const place = isAtSite ? site : isFunction ? entry : first;
    const remote = isAtSite ? remoteLocationOf(linted, userSite(site).at) : undefined;
    const node = nodeOf(nodes, place) ?? ast;
    // What an import runs into at its top level is reported in the imported file.
    if (hasTransaction || (node !== ast && node.type !== T.ImportDeclaration)) {
      found.set(key, { kind, maximum: MAXIMA[kind], node, remote });
    }
  }
  for (const at of unsearchedEntries(run)) {
    const kind = run.limits.find(({ site }) => entrySiteOf(site).at === at)?.kind ?? 'steps';
    const limit = { kind, maximum: MAXIMA[kind], node: nodes.get(at) ?? ast, remote: undefined };
    found.set(`caller ${at.start}`, { ...limit, isInCaller: true });
  }
  const importOf = ({ file }: FileLimit): TSESTree.Node | undefined =>
    [...ast.body, ...nodes.values()].find((node) => {
      const source =
        node.type === T.ImportDeclaration
          ? node.source
          : node.type === T.CallExpression
            ? node.arguments[0]
            : undefined;
      const target = source?.type === T.Literal ? project.resolve(String(source.value), linted) : undefined;
      return target?.kind === 'file' && target.file === file;
    });
  for (const limit of hasTransaction ? project.limits : []) {
    const { kind, file } = limit;
    const key = kind === 'files' ? kind : file;
    if (found.has(key)) continue;
    const node = importOf(limit) ?? nodeOf(nodes, transactional[0]?.site) ?? ast;
    found.set(key, {
      kind,
      maximum: MAXIMA[kind],
      node,
      remote: remoteLocationOf(linted, { file, line: 1 }),
    });
  }
  return [...found.values()];
}
