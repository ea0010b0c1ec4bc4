/*
 * Turns the checks' reports into findings of the linted file. A report inside a library model is placed at the user's call. One in another
 * file belongs to a dependency if it also arises there alone; otherwise it is placed at the last call in the linted file.
 */
import { dirname, relative, sep } from 'node:path';
import type { TSESTree } from '@typescript-eslint/utils';
import type { Report } from '../checks/check.js';
import { userSite } from '../checks/places.js';
import type { Site } from '../domain/sites.js';
import { rowsIn } from '../domain/variants.js';
import type { Location } from '../ir/instructions.js';
import type { Project } from '../modules/project.js';
import { arisesIn } from './dependencies.js';
import type { Finding, RemoteLocation } from './result.js';
import type { Environment, Run } from './run-checks.js';

export type Nodes = ReadonlyMap<Location, TSESTree.Node>;

/** The node of a site, or of the nearest of its callers that is in the linted file. */
export function nodeOf(nodes: Nodes, site: Site | undefined): TSESTree.Node | undefined {
  return site && (nodes.get(site.at) ?? nodeOf(nodes, site.caller));
}

/** Identifies the errors of a call, as the linted file sees it. */
export function errorIdOf(nodes: Nodes, site: Site, operation: string): string {
  return `${operation}@${nodeOf(nodes, site)?.range.join('-') ?? ''}`;
}

export function remoteLocationOf(
  linted: string,
  { file, line }: Pick<Location, 'file' | 'line'>,
): RemoteLocation | undefined {
  return file === linted ? undefined : { file: relative(dirname(linted), file).split(sep).join('/'), line };
}

/** Whether a report in another file also arises there alone, or in a file through which the calls lead there. */
function belongsToDependency(report: Report, project: Project, environment: Environment): boolean {
  const files = userSite(report.site).chain.map(({ at }) => at.file);
  const after = files.slice(files.lastIndexOf(project.linted.file) + 1);
  return [...new Set([userSite(report.site).at.file, ...after.reverse()])].some((file) => {
    const module = project.moduleOf(file);
    return module !== undefined && module !== project.linted && arisesIn(module, report, environment);
  });
}

export function findingsOf({ reports, project }: Run, nodes: Nodes, environment: Environment): Finding[] {
  const linted = project.linted.file;
  const findings = new Map<string, Finding>();
  for (const report of reports) {
    const { kind, detail = '', site, client, operation, fault, quoted } = report;
    const { at } = userSite(site);
    const node = nodeOf(nodes, site);
    if (!node || belongsToDependency(report, project, environment)) continue;
    const error = fault?.call && errorIdOf(nodes, fault.site, fault.call.table.operation);
    const rows = fault?.call ? rowsIn(fault.call.table, fault.mask) : new Set<never>();
    const key = `${kind} ${detail} ${node.range.join()} ${error ?? ''}`;
    const known = findings.get(key);
    findings.set(
      key,
      known
        ? { ...known, rows: rows === known.rows ? rows : new Set([...known.rows, ...rows]) }
        : {
            kind,
            detail,
            node,
            client,
            operation,
            call: nodeOf(nodes, report.call) ?? node,
            offender: nodeOf(nodes, report.offender),
            related: nodeOf(nodes, report.related),
            handler: nodeOf(nodes, fault?.handler),
            rows,
            quoted,
            error,
            producer: report.producer,
            remote: remoteLocationOf(linted, at),
          },
    );
  }
  return [...findings.values()];
}
