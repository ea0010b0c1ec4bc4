/* Finds the commits that a run has reached. */
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import type { OperationCall } from '../../domain/errors.ts';
import { lineKeyOf } from '../line-key.ts';
import type { Run } from '../runs/run-checks.ts';

export const commitsIn = ({ operations }: Run): OperationCall[] =>
  [...operations.values()].filter(({ table }) => table.operation === 'commit');

/** The commits of the transaction that a report is about, as keys from line-key.ts. */
export function commitLinesOf({ call }: Pick<CheckReport, 'call'>, run: Run): string[] {
  // The reported call may be the begin itself.
  const reportedBegin = run.operations.get(call)?.begin ?? call;
  return commitsIn(run)
    .filter(({ site, begin }) => site === call || begin === reportedBegin)
    .map(({ site }) => lineKeyOf(userSite(site).at));
}
