/* A change must not remove the last report that tells the user to replace a producer. */
import type { Analysis, EntryPoint, Finding } from '../../analysis/result.js';
import type { FindingKind } from '../../checks/finding-kind.js';
import { breaksOnFailedEnd } from '../../clients/possible-clients.js';
import { contains, enclosingClass, enclosingFunction } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { referencesTo } from '../../syntax/function-references.js';
import { isFunction } from '../../syntax/node-kinds.js';
import { calledMethod, lastNameOf } from '../../syntax/static-name.js';
import { isCalled } from '../../syntax/usage.js';
import { variableOf } from '../../syntax/variables.js';
import { someNode } from '../../syntax/walk.js';
import type { Source } from '../candidate.js';
import { isParameter } from '../preconditions/handlers.js';
import { isConsumerCallback } from '../preconditions/rejection.js';
import { breakagesOf } from './recovery.js';

/** The findings about a commit whose failure the program does not recover from. */
const ABOUT_COMMIT: readonly FindingKind[] = ['abort-after-commit', 'swallowed'];

/** The findings that cannot be corrected without deciding how to replace a broken producer. */
const ABOUT_RECOVERY: readonly FindingKind[] = [
  ...ABOUT_COMMIT,
  'abort-loop',
  'commit-after-failed-send',
  'defunct-reuse',
  'futile-retry',
  'missing-rewind',
  'replay',
  'resend',
];

const hasKind = (findings: readonly Finding[], kinds: readonly FindingKind[]): boolean =>
  findings.some(({ kind }) => kinds.includes(kind));

/** After any failed commit such a producer refuses every transaction. */
const keepsStuckProducer = ({ outcomes }: EntryPoint): boolean =>
  outcomes.some(
    ({ operation, client, fate }) => operation === 'commit' && fate === 'kept' && breaksOnFailedEnd(client),
  );

/** Whether an entry point takes its producer from a parameter of an enclosing factory that only other files call. */
function hasInjectedProducer({ node, calls }: EntryPoint, { sources }: Analysis, source: Source): boolean {
  const isInjected = (begin: TSESTree.Node): boolean => {
    let root = calledMethod(begin)?.receiver ?? begin;
    while (root.type === T.MemberExpression) root = root.object;
    const factory = variableOf(source, root)?.defs[0]?.node;
    return (
      isParameter(source, root) &&
      factory !== undefined &&
      isFunction(factory) &&
      !referencesTo(source, factory)?.some(isCalled)
    );
  };
  const begins = sources.filter(
    (one) => one.operation === 'begin' && [node, ...calls].includes(enclosingFunction(one.node)),
  );
  return begins.length > 0 && begins.every((begin) => isInjected(begin.node));
}

/** Whether an entry point is a method that takes its producer from an instance that only other files make. They can make another. */
function belongsToCaller({ node }: EntryPoint, { sources }: Analysis, source: Source): boolean {
  const owner = node && enclosingClass(node);
  if (!owner || (node.parent && 'static' in node.parent && node.parent.static)) return false;
  const isMadeHere = someNode(
    source.ast,
    source.visitorKeys,
    (one) => one.type === T.NewExpression && lastNameOf(one.callee) === owner.id?.name,
  );
  const begins = sources.filter(({ operation, node }) => operation === 'begin' && contains(owner, node));
  return (
    !isMadeHere && begins.length > 0 && begins.every(({ node }) => source.getText(node).startsWith('this.'))
  );
}

/**
 * Who keeps a broken producer for later calls in the changed program, where no report says so any more: the file itself, or the caller that
 * owns an instance and gets the error.
 */
export function keeperOfDeadProducer(
  resolved: readonly Finding[],
  after: Analysis,
  source: Source,
): 'file' | 'caller' | undefined {
  if (!hasKind(resolved, ABOUT_RECOVERY) || hasKind(after.allFindings, ABOUT_RECOVERY)) return undefined;
  const consumers = after.entryPoints.filter(({ node }) => isConsumerCallback(source, node));
  const rows = new Set<string>(resolved.flatMap((finding) => [...finding.rows]));
  const breakages = breakagesOf(consumers, (offset) => offset);
  if (breakages.some(({ fate, row }) => fate === 'kept' && rows.has(row))) return 'file';
  const keepers = after.entryPoints.filter(
    (entry) => keepsStuckProducer(entry) && !hasInjectedProducer(entry, after, source),
  );
  if (keepers.length === 0 || !hasKind(resolved, ABOUT_COMMIT)) return undefined;
  return keepers.every((entry) => belongsToCaller(entry, after, source)) ? 'caller' : 'file';
}
