import type { Analysis, ErrorOutcome } from '../../analysis/result.js';
import { breaksOnFailedEnd } from '../../clients/possible-clients.js';
import { shortCode } from '../../map/places.js';
import { runnerCommentIn } from '../../modules/runner-comment.js';
import { enclosingFunction } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import type { SourceFile } from '../source-file.js';
import type { Note } from './result.js';

/** A producer that survives some failed commits may rightly be kept after those, by code that recovers from the others. */
function keepsBrokenProducer(
  { call, client, operation, fate, isFailure }: ErrorOutcome,
  all: readonly ErrorOutcome[],
): boolean {
  if (operation !== 'commit' || fate !== 'kept' || !isFailure) return false;
  return breaksOnFailedEnd(client) || all.every((other) => other.call !== call || other.fate === 'kept');
}

/**
 * Names the producers that outlive a failed commit whose error goes to an unknown caller. No rule can report them: the caller may end the
 * process. A file that reaches its producer only through other files is left to those.
 */
export function keptProducerNotes({ name, text }: SourceFile, analysis: Analysis): Note[] {
  if (runnerCommentIn(text)) return [];
  const own = analysis.sources.filter(({ node }) =>
    analysis.calleesAt(node).some(({ kind }) => kind === 'client'),
  );
  if (own.length === 0 || analysis.findings.some(({ kind }) => kind === 'defunct-reuse')) return [];

  function producerAt(commit: TSESTree.Node): string {
    const begin = own.findLast(
      ({ operation, node }) =>
        operation === 'begin' &&
        node.range[0] < commit.range[0] &&
        enclosingFunction(node) === enclosingFunction(commit),
    )?.node;
    return begin?.type === T.CallExpression && begin.callee.type === T.MemberExpression
      ? `\`${shortCode(text.replace(/^\uFEFF/, '').slice(...begin.callee.object.range))}\``
      : 'the producer';
  }

  const lines = new Map<string, number>();
  const all = analysis.entryPoints.flatMap(({ outcomes }) => outcomes);
  for (const outcome of all) {
    const isImported = analysis.calleesAt(outcome.call).some((callee) => callee.kind === 'function');
    if (isImported || !keepsBrokenProducer(outcome, all)) continue;
    const producer = producerAt(outcome.call);
    lines.set(producer, Math.min(outcome.call.loc.start.line, lines.get(producer) ?? Infinity));
  }
  return Array.from(lines, ([producer, line]) => ({
    kind: 'kept-producer',
    file: name,
    line,
    message: `One failed commit can break ${producer} for good, and this code keeps it. Unless every caller exits or replaces it, use the module that \`kafka-transactions runner\` prints.`,
  }));
}
