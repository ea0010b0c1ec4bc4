import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { oncePer } from '../../cache/memoize.js';
import { membersOf, type ErrorVariant } from '../../clients/index.js';
import { variantsIn, variantTable, type VariantTable } from '../../domain/variants.js';
import { isAlternative } from '../../syntax/alternatives.js';
import { closeNames } from '../../syntax/close-names.js';
import { contains, enclosingCatch, enclosingFunction } from '../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf } from '../../syntax/exits.js';
import { referencesTo } from '../../syntax/function-references.js';
import { lastNameOf, memberName } from '../../syntax/static-name.js';
import { variableOf } from '../../syntax/variables.js';
import {
  categoryOf,
  isRowId,
  rowByProtocolCode,
  rowByProtocolName,
  type Operation,
  type RowId,
} from '../../taxonomy/index.js';
import { safeIf } from '../applicability.js';
import { limited, type Candidate, type FixContext, type Source } from '../candidate.js';
import { inserted, replaced, type Edit } from '../editing/change.js';
import { withoutTest } from '../editing/dead-branch.js';
import { losesComment } from '../editing/statements.js';
import { endsProcess, hasOtherFailures, isInert, NO_OPERATIONS } from '../preconditions/effects.js';
import { alwaysThrows } from '../preconditions/handlers.js';
import { propagationFrom } from '../preconditions/rejection.js';

type MessageIds = 'spell' | 'askCause' | 'find' | 'table' | 'removeTest';

/** Rewrites an error test that is never true to what it was meant to test, or removes it. */
export function liveTest(context: FixContext): Candidate<MessageIds>[] {
  const { finding } = context;
  if (finding.quoted?.['property'] === 'throws') return table(context);
  const live = [...respelled(context), ...withoutTypo(context), ...testsNestedError(context)];
  const needsReview =
    live.length > 0 &&
    (maySeeOtherErrors(context) || rethrowsOthers(finding.node) || mayAddRejection(context, finding.node));
  return [...limited(live, safeIf(!needsReview)), ...removal(context)];
}

/** Whether errors that the analysis knows nothing about can reach the test of a finding, and may make it true. */
function maySeeOtherErrors(context: FixContext): boolean {
  const { finding, analysis } = context;
  const attempt = enclosingCatch(finding.node)?.parent;
  return (
    analysis.errorTests.get(finding.node)?.seesOtherErrors !== false ||
    (attempt !== undefined && hasOtherFailures(context, attempt.block))
  );
}

/** The value that a test compares with. A finding is at a whole comparison, or at the value itself in a `case` or a list. */
const expectedIn = (test: TSESTree.Node): TSESTree.Node =>
  test.type === T.BinaryExpression ? (test.left.type === T.Literal ? test.left : test.right) : test;

/** Whether a branch that becomes reachable may throw an error that is swallowed today and that no known caller handles. */
function mayAddRejection(context: FixContext, test: TSESTree.Node, isInPredicate = false): boolean {
  const { sourceCode } = context;
  const handler = enclosingCatch(test);
  if (!handler) {
    const fn = isInPredicate ? undefined : enclosingFunction(test);
    const uses = fn && referencesTo(sourceCode, fn);
    return uses?.some((use) => mayAddRejection(context, use, true)) ?? true;
  }
  const throws = exitsOf(handler.body.body).some(({ type }) => type === T.ThrowStatement);
  return throws && !alwaysThrows(handler.body) && propagationFrom(context, handler.parent).tier !== 'autofix';
}

/** `if (error.type !== TYPE) throw error`: once the test works, one error is no longer rethrown. */
const rethrowsOthers = (test: TSESTree.Node): boolean =>
  test.type === T.BinaryExpression &&
  test.operator.startsWith('!') &&
  test.parent.type === T.IfStatement &&
  alwaysLeaves(test.parent.consequent);

/** Removes a dead test. One that guards a recovery is worth repairing instead: without it, no report would recall the missing recovery. */
function removal(context: FixContext): Candidate<MessageIds>[] {
  const removed = withoutTest(context, context.finding.node);
  const recovers = (code: TSESTree.Node): boolean =>
    !isInert(context, code, NO_OPERATIONS) || endsProcess(context, code);
  return removed && !losesComment(context.sourceCode, removed.change) && !removed.dropped?.some(recovers)
    ? [{ change: removed.change, messageId: 'removeTest' }]
    : [];
}

/** An error variant that reaches a test, and the operation that raises it. */
interface Arrival {
  readonly variant: ErrorVariant;
  readonly operation: Operation;
}

function arrivalsAt({ analysis, finding }: FixContext): readonly Arrival[] {
  const sources = analysis.errorTests.get(finding.node)?.sources ?? [];
  const tables = new Set(
    sources.map(({ client, operation, style }) => variantTable(client, operation, style)),
  );
  return [...tables].flatMap(arrivalsFrom);
}

const arrivalsFrom = oncePer((from: VariantTable): readonly Arrival[] =>
  variantsIn(from, from.raised).map((variant) => ({ variant, operation: from.operation })),
);

/** The row that a protocol code, a protocol name, a librdkafka constant or a Java class name stands for. */
export function rowNamed(value: unknown): RowId | undefined {
  if (typeof value === 'number') return rowByProtocolCode(value)?.id;
  if (typeof value !== 'string') return undefined;
  return isRowId(value) ? value : rowByProtocolName(value.replace(/^ERR_/, ''))?.id;
}

const fieldAt = ({ variant }: Arrival, layer: number, name: string): string | number | boolean | undefined =>
  variant.layers[layer]?.fields[name];

/** Replaces a literal with the client's spelling of the same row. */
function respelled(context: FixContext): Candidate<MessageIds>[] {
  const { quoted } = context.finding;
  const node = expectedIn(context.finding.node);
  const property = quoted?.['property'];
  if (node.type !== T.Literal || property === undefined) return [];
  const meant = rowNamed(node.value);
  const arrivals = arrivalsAt(context);
  const own = meant && spellingOf(arrivals, meant, property, typeof node.value);
  // Brokers report fencing to a client as old as kafkajs as an invalid epoch.
  const other =
    meant === 'ProducerFencedException'
      ? spellingOf(arrivals, 'InvalidProducerEpochException', property, typeof node.value)
      : undefined;
  const spelling = own ?? other;
  if (spelling === undefined || spelling.value === node.value) return [];
  return spelled(node, spelling.value, own?.isExclusive === true && other?.value !== spelling.value);
}

/** Gives a literal another value, unless the same test has that already. */
function spelled(node: TSESTree.Literal, value: string | number, isSafe: boolean): Candidate<MessageIds>[] {
  if (isAlternative(node, value)) return [];
  const quote = typeof value === 'string' ? node.raw.charAt(0) : '';
  const change = [replaced(node.range, `${quote}${value}${quote}`)];
  return [{ change, applicability: safeIf(isSafe), messageId: 'spell', data: { spelling: String(value) } }];
}

/** Replaces a string that names no error with the closest one that reaches the test. That is a guess, so it is only suggested. */
function withoutTypo(context: FixContext): Candidate<MessageIds>[] {
  const node = expectedIn(context.finding.node);
  const property = context.finding.quoted?.['property'];
  if (node.type !== T.Literal || typeof node.value !== 'string' || property === undefined) return [];
  const spelling = nearSpelling(
    arrivalsAt(context).map(({ variant }) => variant),
    property,
    node.value,
  );
  return spelling === undefined ? [] : spelled(node, spelling, false);
}

/** The value of a property of some errors that a string may be a misspelling of. The name of a real error is no misspelling. */
export function nearSpelling(
  variants: readonly ErrorVariant[],
  property: string,
  text: string,
): string | undefined {
  if (rowNamed(text)) return undefined;
  const values = new Set(variants.map(({ layers: [{ fields }] }) => fields[property]));
  return values.has(text)
    ? undefined
    : closeNames(
        text,
        [...values].filter((value) => typeof value === 'string'),
      )[0];
}

/** The one value of a property with which a row reaches a test, and whether no error of another category has it. */
function spellingOf(
  arrivals: readonly Arrival[],
  row: RowId,
  property: string,
  type: string,
): { readonly value: string | number; readonly isExclusive: boolean } | undefined {
  const values = new Set(
    arrivals.filter(({ variant }) => variant.row === row).map((arrival) => fieldAt(arrival, 0, property)),
  );
  values.delete(undefined);
  const [value] = values;
  if (values.size !== 1 || typeof value !== type || typeof value === 'boolean' || value === undefined)
    return undefined;
  const isShared = arrivals.some(
    (arrival) => arrival.variant.row === 'unknown' && fieldAt(arrival, 0, property) === value,
  );
  if (isShared) return undefined;
  return {
    value,
    isExclusive: arrivals.every(
      (arrival) =>
        fieldAt(arrival, 0, property) !== value ||
        (arrival.variant.row !== 'local' &&
          categoryOf(arrival.variant.row, arrival.operation) === categoryOf(row, arrival.operation)),
    ),
  };
}

/** Tests the error's cause, or its inner errors, where the error itself lacks the property. */
function testsNestedError(context: FixContext): Candidate<MessageIds>[] {
  const { finding, sourceCode, target } = context;
  // Both rewrites use optional chaining.
  if (target.syntax < 2020) return [];
  const node = expectedIn(finding.node);
  const property = finding.quoted?.['property'];
  // In TypeScript the cause of an error rarely has a type with this property.
  const isUntyped = !target.isTyped;
  const comparison = node.parent;
  if (node.type !== T.Literal || comparison?.type !== T.BinaryExpression || property === undefined) return [];
  const member = comparison.left === node ? comparison.right : comparison.left;
  if (member.type !== T.MemberExpression || memberName(member) !== property || member.computed) return [];
  const arrivals = arrivalsAt(context);
  // Keep the parentheses around the receiver.
  const dot = sourceCode.getTokenBefore(member.property);
  if (!dot) return [];
  const receiver: TSESTree.Range = [member.range[0], dot.range[1]];
  const meant = rowNamed(node.value);
  const isOfRow = ({ variant, operation }: Arrival): boolean =>
    meant !== undefined &&
    variant.row !== 'local' &&
    variant.row !== 'unknown' &&
    categoryOf(variant.row, operation) === categoryOf(meant, operation);
  const caused = arrivals.filter((arrival) => fieldAt(arrival, 1, property) === node.value);
  if (caused.length > 0) {
    return [
      {
        change: [inserted(member.property.range[0], 'cause?.')],
        applicability: safeIf(isUntyped && caused.every(isOfRow)),
        messageId: 'askCause',
        data: { property },
      },
    ];
  }
  const found = arrivals.filter(({ variant }) =>
    variant.inner?.some(({ fields }) => fields[property] === node.value),
  );
  if (found.length === 0 || !/^[!=]==?$/.test(comparison.operator)) return [];
  const not = comparison.operator.startsWith('!') ? '!' : '';
  return [
    {
      change: [replaced(comparison.range, not, receiver, `findBy?.('${property}', ${node.raw})`)],
      applicability: safeIf(isUntyped && found.every(isOfRow)),
      messageId: 'find',
      data: { property },
    },
  ];
}

/** Corrects the name of the client's table of error codes. */
function table(context: FixContext): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const constant = finding.quoted?.['spelling']?.split('.').at(-1);
  const operands =
    finding.node.type === T.BinaryExpression ? [finding.node.left, finding.node.right] : [finding.node];
  const node = operands.find((operand) => lastNameOf(operand) === constant);
  if (node?.type !== T.MemberExpression) return [];
  const access = node.object;
  const wrong = lastNameOf(access);
  const right = wrong === undefined ? undefined : similarTable(finding.client, wrong);
  if (wrong === undefined || right === undefined) return [];
  // The TypeError keeps the rest of the handler from running, and with it any mistake in there.
  const handler = enclosingCatch(node);
  const hidesMistake = context.analysis.findings.some(
    (other) => other.kind !== finding.kind && handler !== undefined && contains(handler, other.node),
  );
  const edit = renamed(sourceCode, access, right);
  if (!edit) return [];
  return [
    {
      change: [edit],
      applicability: safeIf(!hidesMistake),
      messageId: 'table',
      data: { name: right },
      followUps: { any: 'table' },
    },
  ];
}

/** Makes a member expression, or the declaration of an imported name, read another property. */
function renamed(source: Source, access: TSESTree.Node, name: string): Edit | undefined {
  if (access.type === T.MemberExpression)
    return access.computed ? undefined : replaced(access.property.range, name);
  const declaration = variableOf(source, access)?.defs[0]?.name.parent;
  if (declaration?.type === T.Property)
    return replaced(declaration.range, `${name}: `, declaration.value.range);
  return declaration?.type === T.ImportSpecifier
    ? replaced(declaration.range, `${name} as `, declaration.local.range)
    : undefined;
}

/** The only table of the client whose name is a prefix or an extension of a name. */
export function similarTable(client: FixContext['finding']['client'], wrong: string): string | undefined {
  const names = new Set(membersOf(client).flatMap(({ name, member }) => (member.is === 'codes' ? name : [])));
  const similar = [...names].filter((name) => name.startsWith(wrong) || wrong.startsWith(name));
  return similar.length === 1 ? similar[0] : undefined;
}
