/*
 * Finds the calls that look like a begin but that the analysis did not recognise as one, so that an empty
 * result is not mistaken for a clean one.
 */
import type { Analysis } from '../../result.ts';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../../../support/syntax/estree.ts';
import { importedFrom } from '../../../support/syntax/imported-from.ts';
import { calledMethod } from '../../../support/syntax/static-name.ts';
import { walk } from '../../../support/syntax/walk.ts';
import { mayHaveUntracedBegin } from '../../name-guesses/kafka.ts';
import { looksLikeBegin } from './kafka-lookalikes.ts';

export interface UntracedBegin {
  readonly call: TSESTree.CallExpression;
  /** The import from which its receiver derives, if the file shows one. */
  readonly specifier: string | undefined;
}

/** `analysis` is undefined for a file in which nothing suggested a transaction. */
export function untracedBegins(
  source: Source,
  analysis: Analysis | undefined,
  isKafkaProject: boolean,
): UntracedBegin[] {
  if (!mayHaveUntracedBegin(source.text, isKafkaProject)) return [];
  const found: UntracedBegin[] = [];
  walk(source.ast, source.visitorKeys, (call) => {
    const method = calledMethod(call);
    if (call.type !== T.CallExpression || !method) return;
    const callees = analysis?.calleesAt(call) ?? [];
    const isFollowed = callees.some(({ kind }) => kind === 'function' || kind === 'client');
    if (isFollowed || analysis?.operationsAt(call).size) return;
    if (looksLikeBegin(source, call)) found.push({ call, specifier: importedFrom(source, method.receiver) });
  });
  return found;
}
