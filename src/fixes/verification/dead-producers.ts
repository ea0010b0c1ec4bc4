/*
 * If a fix removes the last report about a broken producer that the program keeps, it becomes an editor fix
 * that says so.
 */
import type { Analysis, EntryPoint, ErrorOutcome, Finding } from '../../analysis/result.js';
import { breaksOnFailedEnd } from '../../clients/derived-facts.js';
import { contains, enclosingClass } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { someNode } from '../../support/syntax/walk.js';
import { KEPT_PRODUCER, RECOVERS_ELSEWHERE, SAFE, type Applicability } from '../applicability.js';
import type { Source } from '../candidate.js';
import { hasFixProperty, type FixProperty } from '../fix-properties.js';
import { isConsumerCallback } from '../preconditions/consumers.js';
import { breakagesOf, type Breakage } from './breakages.js';

const someHas = (findings: readonly Finding[], property: FixProperty): boolean =>
  findings.some(({ kind }) => hasFixProperty(kind, property));

/** The failed commits after which a kept producer refuses every transaction. A passed-in one is left out. */
const stuckCommitsOf = ({ outcomes }: EntryPoint): ErrorOutcome[] =>
  outcomes.filter(
    ({ operation, client, fate, isInjected, rows }) =>
      rows.size > 0 && !isInjected && operation === 'commit' && fate === 'kept' && breaksOnFailedEnd(client),
  );

/**
 * Whether an entry point is a method that uses `this.producer`, in a class that only other files instantiate.
 * Those files can replace the instance.
 */
function belongsToCaller({ node }: EntryPoint, { sources }: Analysis, source: Source): boolean {
  const owner = node && enclosingClass(node);
  if (!owner || (node.parent && 'static' in node.parent && node.parent.static)) return false;
  const createsInstance = (other: TSESTree.Node): boolean =>
    other.type === T.NewExpression && lastNameOf(other.callee) === owner.id?.name;
  const begins = sources.filter((begin) => begin.operation === 'begin' && contains(owner, begin.node));
  const isOfInstance =
    begins.length > 0 && begins.every((begin) => source.getFirstToken(begin.node)?.value === 'this');
  return isOfInstance && !someNode(source.ast, source.visitorKeys, createsInstance);
}

/** The tier by whether the changed file keeps a broken producer for later calls, with no report to say so. */
export function safetyOfKeptProducer(
  resolved: readonly Finding[],
  after: Analysis,
  source: Source,
): Applicability {
  // The fix is not about a broken producer, or a remaining report still asks the user to deal with one.
  if (!someHas(resolved, 'needs-recovery') || someHas(after.allFindings, 'needs-recovery')) return SAFE;

  // A consumer's callback runs again for the next record, so it would use a producer that it has kept.
  const consumers = after.entryPoints.filter(({ node }) => isConsumerCallback(source, node));
  const isResolved = ({ operation, rows }: Breakage): boolean =>
    resolved.some(
      (finding) => finding.operation === operation && [...finding.rows].some((row) => rows.includes(row)),
    );
  const inConsumers = breakagesOf(consumers, (offset) => offset).filter(
    (breakage) => breakage.fate === 'kept' && isResolved(breakage),
  );
  const stuck = someHas(resolved, 'about-commit')
    ? after.entryPoints.flatMap((entry) =>
        stuckCommitsOf(entry).filter(() => !belongsToCaller(entry, after, source)),
      )
    : [];

  const kept = [...inConsumers, ...stuck];
  if (kept.length === 0) return SAFE;
  return kept.every(({ mayRecoverLater }) => mayRecoverLater) ? RECOVERS_ELSEWHERE : KEPT_PRODUCER;
}
