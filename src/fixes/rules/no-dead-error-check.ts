import type { ErrorVariant } from '../../clients/index.ts';
import { variantsIn, variantTable } from '../../analysis/domain/variants.ts';
import { isAlternative } from '../../support/syntax/alternatives.ts';
import { closeNames } from '../../support/syntax/close-names.ts';
import { enclosingCatch } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { memberName } from '../../support/syntax/static-name.ts';
import { rowNamedBy, type RowId } from '../../taxonomy/index.ts';
import { SAFE, UNRESOLVED } from '../applicability.ts';
import { limited, named, type Candidate, type FixContext } from '../candidate.ts';
import { inserted, replaced } from '../editing/change.ts';
import { withoutTest } from '../editing/dead-branch.ts';
import { losesComment } from '../editing/statements.ts';
import { doesOnly, PASSIVE } from '../effects.ts';
import { withRealTable } from '../repairs/code-table.ts';
import { hasFixProperty } from '../fix-properties.ts';

type MessageIds = 'spell' | 'askCause' | 'find' | 'table' | 'removeTest';

/** Rewrites an error test that is never true to what it was meant to test, or removes it. */
export function liveTest(context: FixContext): Candidate<MessageIds>[] {
  const { finding } = context;
  // Correcting the test would start a resend or a second abort. Or the test guards the only recovery, which a
  // corrected one would still skip after an unknown error.
  if (finding.detail === 'repeats' || finding.detail === 'recovers') return removal(context);
  // The test reads a table of codes that does not exist. It is not false: it throws.
  if (finding.quoted?.['property'] === 'throws') return realTable(context);
  return [...respelled(context), ...withoutTypo(context), ...testsNestedError(context), ...removal(context)];
}

/**
 * The value that a test compares with. A finding is at a whole comparison, or at the value itself in a `case`
 * or a list.
 */
function expectedIn(test: TSESTree.Node): TSESTree.Node {
  if (test.type !== T.BinaryExpression) return test;
  return test.left.type === T.Literal ? test.left : test.right;
}

/**
 * Removes a dead test, unless its branch recovers. That test should be corrected instead, because removing it
 * would hide the missing recovery.
 */
function removal(context: FixContext): Candidate<MessageIds>[] {
  const isPure = (test: TSESTree.Node): boolean => doesOnly(context, test, 'compute');
  const removed = withoutTest(context.sourceCode, context.finding.node, isPure);
  const recovers = (code: TSESTree.Node): boolean => !doesOnly(context, code, ...PASSIVE);
  return removed && !losesComment(context.sourceCode, removed.change) && !removed.dropped?.some(recovers)
    ? [{ change: removed.change, messageId: 'removeTest' }]
    : [];
}

/** The errors that can reach the reported test. */
function errorsReachingTest({ analysis, finding }: FixContext): readonly ErrorVariant[] {
  const sources = analysis.errorTests.get(finding.node)?.sources ?? [];
  const tables = new Set(
    sources.map(({ client, operation, style }) => variantTable(client, operation, style)),
  );
  return [...tables].flatMap((table) => variantsIn(table, table.raised));
}

/** @param layer - 0 for the error itself, and 1 for its cause. */
const fieldAt = (variant: ErrorVariant, layer: number, name: string): string | number | boolean | undefined =>
  variant.layers[layer]?.fields[name];

/** Replaces a literal that names an error, such as a Java class, with the client's spelling of that error. */
function respelled(context: FixContext): Candidate<MessageIds>[] {
  const { quoted } = context.finding;
  const node = expectedIn(context.finding.node);
  const property = quoted?.['property'];
  if (node.type !== T.Literal || property === undefined) return [];
  const meant = rowNamedBy(node.value);
  const arrivals = errorsReachingTest(context);
  const exact = meant && spellingOf(arrivals, meant, property, typeof node.value);
  // kafkajs uses old protocol versions, in which a fenced producer gets INVALID_PRODUCER_EPOCH.
  const other =
    meant === 'ProducerFencedException'
      ? spellingOf(arrivals, 'InvalidProducerEpochException', property, typeof node.value)
      : undefined;
  const spelling = exact ?? other;
  return spelling === undefined || spelling === node.value ? [] : spelled(node, spelling);
}

/** Gives a literal another value, unless the same test has that already. */
function spelled(node: TSESTree.Literal, value: string | number): Candidate<MessageIds>[] {
  if (isAlternative(node, value)) return [];
  const quote = typeof value === 'string' ? node.raw.charAt(0) : '';
  const change = [replaced(node.range, `${quote}${value}${quote}`)];
  return [{ change, messageId: 'spell', data: { spelling: String(value) } }];
}

/** Replaces a string that names no error with the closest one that reaches the test. */
function withoutTypo(context: FixContext): Candidate<MessageIds>[] {
  const node = expectedIn(context.finding.node);
  const property = context.finding.quoted?.['property'];
  if (node.type !== T.Literal || typeof node.value !== 'string' || property === undefined) return [];
  const spelling = nearSpelling(errorsReachingTest(context), property, node.value);
  return spelling === undefined ? [] : spelled(node, spelling);
}

/**
 * If a string looks like a typo of a value that the errors have in this property, returns that value.
 * Undefined for the name of a real error.
 */
export function nearSpelling(
  variants: readonly ErrorVariant[],
  property: string,
  text: string,
): string | undefined {
  if (rowNamedBy(text)) return undefined;
  const values = new Set(variants.map(({ layers: [{ fields }] }) => fields[property]));
  if (values.has(text)) return undefined;
  const names = [...values].filter((value) => typeof value === 'string');
  return closeNames(text, names)[0];
}

/** The value that a row's errors have in a property, if they all agree and its `typeof` is `type`. */
function spellingOf(
  arrivals: readonly ErrorVariant[],
  row: RowId,
  property: string,
  type: string,
): string | number | undefined {
  const values = new Set(
    arrivals.filter((variant) => variant.row === row).map((arrival) => fieldAt(arrival, 0, property)),
  );
  values.delete(undefined);
  const [value] = values;
  if (values.size !== 1 || typeof value !== type || typeof value === 'boolean' || value === undefined) {
    return undefined;
  }
  // A value that unknown errors have too does not identify the row.
  const isShared = arrivals.some(
    (arrival) => arrival.row === 'unknown' && fieldAt(arrival, 0, property) === value,
  );
  return isShared ? undefined : value;
}

/** Tests the error's cause, or its inner errors, where the error itself lacks the property. */
function testsNestedError(context: FixContext): Candidate<MessageIds>[] {
  const { finding, sourceCode, target } = context;
  // Both rewrites use optional chaining.
  if (target.syntax < 2020) return [];
  const node = expectedIn(finding.node);
  const property = finding.quoted?.['property'];
  const comparison = node.parent;
  if (node.type !== T.Literal || comparison?.type !== T.BinaryExpression || property === undefined) return [];
  const member = comparison.left === node ? comparison.right : comparison.left;
  if (member.type !== T.MemberExpression || memberName(member) !== property || member.computed) return [];

  const arrivals = errorsReachingTest(context);
  // Keep the parentheses around the receiver.
  const dot = sourceCode.getTokenBefore(member.property);
  if (!dot) return [];
  const receiver: TSESTree.Range = [member.range[0], dot.range[1]];
  // `error.code` becomes `error.cause?.code`.
  if (arrivals.some((arrival) => fieldAt(arrival, 1, property) === node.value)) {
    return [
      { change: [inserted(member.property.range[0], 'cause?.')], messageId: 'askCause', data: { property } },
    ];
  }

  // `error.apiId === 'X'` becomes `error.findBy?.('apiId', 'X')`.
  const found = arrivals.filter((variant) =>
    variant.inner?.some(({ fields }) => fields[property] === node.value),
  );
  if (found.length === 0 || !/^[!=]==?$/.test(comparison.operator)) return [];
  const not = comparison.operator.startsWith('!') ? '!' : '';
  return [
    {
      change: [replaced(comparison.range, not, receiver, `findBy?.('${property}', ${node.raw})`)],
      messageId: 'find',
      data: { property },
    },
  ];
}

/**
 * Reads the code from the client's real table. The test then stops throwing, so the rest of its handler runs
 * for the first time.
 */
function realTable(context: FixContext): Candidate<MessageIds>[] {
  const handler = enclosingCatch(context.finding.node);
  // The handler's other mistakes take effect only once the test stops throwing. Verification does not see
  // them as new, because the analysis continues past the TypeError.
  const isHarmful = context.analysis.allFindings.some(
    (other) => handler && other.handler === handler && hasFixProperty(other.kind, 'corrupts-output'),
  );
  return limited(named('table', withRealTable(context)), isHarmful ? UNRESOLVED : SAFE);
}
