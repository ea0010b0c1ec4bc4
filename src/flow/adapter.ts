/* Presents the interpreter's state as the result type that rules and fixes use. */
import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import type { Analysis, Callee, ErrorSource, ErrorTest } from '../analysis/result.js';
import { oncePer } from '../memo.js';
import { SETTINGS_KEY, settingsOf } from '../settings.js';
import { isRecorder } from '../model/sinks.js';
import { isFunction, spelledPath } from '../model/syntax.js';
import { declaredFunction } from '../syntax/function-references.js';
import { walk } from '../syntax/walk.js';
import type { Operation } from '../taxonomy/index.js';
import * as engine from './analysis.js';
import { isAskedOfOthers } from './dead-tests.js';
import type { ErrorSource as EngineSource } from './errors.js';

export { isWithoutClient } from './analysis.js';

type Source = Readonly<TSESLint.SourceCode>;

/** The cached analysis of a linted file; undefined for a file that uses no client. */
export function analysisOf(sourceCode: Source, context: engine.FileContext): Analysis | undefined {
  const analysis = engine.analysisOf(sourceCode, context);
  return analysis && resultOf(analysis);
}

/** Analyses a text without type information. */
export const analyse = (sourceCode: Source, context: engine.FileContext): Analysis =>
  resultOf(engine.analyse(sourceCode, context));

/** Whether the settings ask for type information. */
export const usesTypes = ({ settings }: engine.FileContext): boolean =>
  settingsOf(settings[SETTINGS_KEY]).types;

const resultOf = oncePer(({ findings, all, interpreter: it, origins }: engine.Analysis): Analysis => {
  const styles = new Map<TSESTree.Node, ErrorSource['style']>();
  for (const { node, callee } of it.seen.calls)
    if (callee.member.is === 'method')
      styles.set(node, callee.promisified ? 'callback' : callee.member.style);
  const sourcesOf = (sources: Iterable<EngineSource>): ErrorSource[] =>
    [...sources].flatMap(({ id, node, table }) =>
      table
        ? { id, node, client: table.client, operation: table.operation, style: styles.get(node) ?? 'promise' }
        : [],
    );
  const sources = sourcesOf(it.sources);
  const errorTests = new Map<TSESTree.Node, ErrorTest>();
  for (const [node, test] of it.tests)
    errorTests.set(node, {
      sources: sourcesOf(test.sources),
      canBeTrue: test.everTrue || it.leftOut,
      get seesOtherErrors() {
        return it.askedOfHolders.has(node) || isAskedOfOthers(it, node);
      },
      property: test.property,
      expected: test.spelling,
    });

  function calleesAt(call: TSESTree.Node): Callee[] {
    if (call.type !== T.CallExpression) return [];
    const stray = it.seen.strays.get(call);
    if (stray)
      return [
        {
          kind: 'client',
          client: stray.owner.client,
          type: stray.owner.type,
          method: stray.name,
          exists: false,
        },
      ];
    const value = origins.valueOf(call.callee);
    if (value.kind === 'member')
      return [
        {
          kind: 'client',
          client: value.client,
          type: value.owner?.type ?? '',
          method: value.name,
          exists: true,
        },
      ];
    if (value.kind === 'function') return [{ kind: 'function', node: value.node }];
    if (isRecorder(spelledPath(call.callee), origins.settings)) return [{ kind: 'logger' }];
    return [value.kind === 'native' ? { kind: 'library', name: value.name } : { kind: 'unknown' }];
  }

  function operationsAt(call: TSESTree.Node): Set<Operation> {
    const calls = new Set([call]);
    for (const one of calls) {
      const given = one.type === T.CallExpression ? one.arguments.filter(isFunction) : [];
      const called = calleesAt(one).flatMap((callee) =>
        callee.kind === 'function' ? (callee.node ?? []) : [],
      );
      const method = one.type === T.CallExpression ? declaredFunction(it.sourceCode, one.callee) : undefined;
      for (const fn of [...given, ...called, ...(method ? [method] : [])])
        walk(fn, it.sourceCode.visitorKeys, (node) => node.type === T.CallExpression && calls.add(node));
    }
    return new Set(sources.filter(({ node }) => calls.has(node)).map(({ operation }) => operation));
  }

  return {
    findings,
    allFindings: all,
    complete: !it.exhausted,
    limits: [],
    sources,
    errorTests,
    operationsAt,
    calleesAt,
  };
});
