/*
 * A caller that runs out of steps stops in the middle of its paths. A mistake that one path has shown still
 * stands, but nothing follows from what was not seen, such as a recovery or an `await`.
 */
import type { Report } from '../../checks/check.js';
import type { FindingKind } from '../../checks/finding-kind.js';
import { rootOf, type Site } from '../../domain/sites.js';
import type { Limit } from '../../engine/machine.js';

const SHOWN_BY_ONE_PATH: ReadonlySet<FindingKind> = new Set([
  'resend',
  'replay',
  'abort-loop',
  'abort-after-commit',
  'invalid-call',
  'invalid-producer',
]);

/** The entry points of a caller that have reached a limit. */
export const cutCallersOf = (limits: readonly Limit[]): Set<Site> =>
  new Set(limits.flatMap(({ site, isInCaller }) => (isInCaller ? rootOf(site) : [])));

export const mayBeDueToCut = ({ kind, site }: Report, cut: ReadonlySet<Site>): boolean =>
  !SHOWN_BY_ONE_PATH.has(kind) && [...cut].some(({ at }) => at === rootOf(site).at);
