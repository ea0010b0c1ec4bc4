/* Places the limits that an analysis has reached in the linted file. */
import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { rootOf, type Site } from '../domain/sites.js';
import { MAX_CALL_DEPTH } from '../engine/calls.js';
import { MAX_STATES } from '../engine/execute.js';
import { MAX_FILES, type FileLimit } from '../modules/project.js';
import { MAX_FILE_BYTES } from '../modules/file-system.js';
import { nodeOf, remoteLocationOf, type Nodes } from './findings.js';
import { userSite } from '../checks/places.js';
import type { ReachedLimit } from './result.js';
import type { Run } from './run-checks.js';

const MAXIMA = {
  states: MAX_STATES,
  depth: MAX_CALL_DEPTH,
  steps: undefined,
  files: MAX_FILES,
  size: MAX_FILE_BYTES,
};

export function limitsOf(run: Run, nodes: Nodes, ast: TSESTree.Program): ReachedLimit[] {
  const { project } = run;
  const { file: linted, functions } = project.linted;
  const transactional = [...run.operations.values()].filter(
    ({ table }) => table.operation !== 'create' && table.operation !== 'close',
  );
  const entries = new Set(transactional.map(({ site }) => rootOf(site).at));
  /** The limit may have stopped the entry point before its first operation. */
  const isInvolved = ({ at }: Site): boolean =>
    entries.has(at) || functions.some((fn) => fn.at === at && project.mayTransact(fn));
  const found = new Map<string, ReachedLimit>();
  const seen = new Set<string>();
  for (const { kind, site } of run.limits) {
    const entry = rootOf(site);
    const key = `${kind} ${entry.at.file} ${entry.at.start}`;
    if (seen.has(key)) continue;
    seen.add(key);
    if (!isInvolved(entry)) continue;
    const node = nodeOf(nodes, site) ?? ast;
    found.set(key, {
      kind,
      maximum: MAXIMA[kind],
      node,
      remote: remoteLocationOf(linted, userSite(site).at),
    });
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
  for (const limit of project.limits) {
    const { kind, file } = limit;
    const key = kind === 'files' ? kind : file;
    if (found.has(key) || (entries.size === 0 && !project.mayTransact(project.linted.main))) continue;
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
