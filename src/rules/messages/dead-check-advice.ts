/* What to write instead of an error check that is never true. */
import type { Finding } from '../../analysis/result.ts';
import { isAlternative } from '../../support/syntax/alternatives.ts';
import {
  constantsOf,
  neverOccurs,
  variantsInAnyStyle,
  type ErrorLayer,
  type ErrorVariant,
} from '../../clients/index.ts';
import { similarTable } from '../../fixes/repairs/code-table.ts';
import { nearSpelling } from '../../fixes/rules/no-dead-error-check.ts';
import { categoryOf, rowNamedBy, type RowId } from '../../taxonomy/index.ts';
import { constantAccess, errorSpellingOf, type ErrorSpelling } from './error-spelling.ts';
import { withRecovery } from './recovery-advice.ts';
import type { Advice } from './remedies.ts';

const REMOVE = 'Check for an error that this client raises, or remove the check.';

/** Clients have different flags for the same question. Two that match one pattern mean the same. */
const RETRIABLE = /retr[iy]/i;
const ABORTABLE = /abort/i;
const FLAG_MEANINGS = [RETRIABLE, /fatal/i, ABORTABLE];

/** The operation's errors in every release of the client. Advice must hold for all of them. */
const commonVariants = ({ client, operation }: Finding): ErrorVariant[] =>
  variantsInAnyStyle(client, operation).filter(({ releases }) => releases === undefined);

/** The flag with a meaning that the operation's errors can have set. */
const flagMatching = (finding: Finding, meaning: RegExp | undefined): string | undefined =>
  commonVariants(finding)
    .flatMap(({ layers: [{ fields }] }) => Object.entries(fields))
    .find(([name, value]) => value === true && meaning?.test(name))?.[0];

/** Whether the handler already has a working test of a field, for a value or its constant if one is given. */
function isChecked({ liveTests, client }: Finding, field: string, value?: string | number): boolean {
  const code = constantsOf(client).find(([name]) => name === value)?.[1];
  return liveTests.some(
    ({ property, expected }) =>
      property === field && (value === undefined || expected === (code ?? value) || expected === value),
  );
}

const alreadyChecks = (spelling: string): string =>
  `Remove the check: the handler already checks ${spelling}.`;

function spellingAdvice(finding: Finding, { field, name, on }: ErrorSpelling, property: string): string {
  const spelled = field === 'code' ? constantAccess(finding.client, name) : name;
  const value = field === 'code' || field === 'class' ? `\`${spelled}\`` : `'${name}'`;
  const tested = field === 'class' ? 'instanceof' : field;
  if (isChecked(finding, tested, name)) return alreadyChecks(`for ${value}`);
  if (field === 'class') return `Check for ${value}.`;
  if (on === 'inner') return `Use \`findBy('${field}', ${value})\`.`;
  if (on === 'cause') return `Check \`cause.${field}\` for ${value}.`;
  if (finding.quoted?.['path']) return `Check \`${field}\` of the error itself for ${value}.`;
  return field === property ? `Check for ${value}.` : `Check \`${field}\` for ${value}.`;
}

const checkFlagAdvice = (finding: Finding, flag: string): string =>
  isChecked(finding, flag) ? alreadyChecks(`\`${flag}\``) : `Check \`${flag}\`.`;

/** Advice for a check whose branch retries or recovers. It is wrong, or not enough, to correct that check. */
export function branchAdvice({ detail }: Finding): string | undefined {
  if (detail === 'repeats') {
    return 'Remove the check instead of correcting it: the retry that it guards would be wrong.';
  }
  return detail === 'recovers'
    ? 'Remove the check and recover after every error, but never resend after a failed commit.'
    : undefined;
}

/** Advice for a flag that is never set. */
export function flagAdvice(finding: Finding, flag: string): Advice {
  const { client, operation } = finding;
  const meaning = FLAG_MEANINGS.find((pattern) => pattern.test(flag));
  const synonym = flagMatching(finding, meaning);
  if (synonym !== undefined && synonym !== flag) return checkFlagAdvice(finding, synonym);

  // The field by which this client tells its errors apart. Fencing only serves as a sample.
  const { field } = errorSpellingOf('ProducerFencedException', client, operation) ?? {};
  if ((field !== 'code' && field !== 'type') || !neverOccurs(client, flag, true)) return REMOVE;
  if (ABORTABLE.test(flag)) return abortableAdvice(finding);
  if (isChecked(finding, field)) return `Remove this check, and rely on the check of \`${field}\`.`;
  if (RETRIABLE.test(flag)) return rowAdvice(finding, 'TimeoutException', flag) ?? REMOVE;
  const fencing = rowAdvice(finding, 'ProducerFencedException', flag);
  return fencing ? `${fencing} Treat unknown errors as fatal too.` : REMOVE;
}

/** Advice for a client that has no flag for abortable errors. No short list of codes can take its place. */
function abortableAdvice(finding: Finding): Advice {
  const { operation } = finding;
  if (operation === 'send' || operation === 'sendOffsets') {
    return 'Abort after every error before the commit, without this check.';
  }
  return withRecovery(finding, 'Remove the check');
}

/** Advice for a table of codes that does not exist, given as `Table.CONSTANT`. */
export function tableAdvice({ client }: Finding, access: string): string {
  const similar = similarTable(client, access.split('.').at(-2) ?? access);
  return similar === undefined ? REMOVE : `Use \`${similar}\`.`;
}

/**
 * Advice for a comparison of a property, or of the class if `property` is `instanceof`, with something that
 * never matches.
 */
export function valueAdvice(finding: Finding, property: string, value: string | number): string {
  const isClass = property === 'instanceof';
  const matches = (layer: ErrorLayer | undefined): boolean =>
    layer !== undefined &&
    (isClass ? layer.classes.includes(String(value)) : layer.fields[property] === value);
  const variants = commonVariants(finding);

  if (variants.some(({ layers }) => matches(layers[0]))) return unwrappedAdvice(finding, property, value);
  if (isChecked(finding, property, value)) return alreadyChecks('the nested error for it');
  if (variants.some(({ layers }) => matches(layers[1]))) {
    return isClass ? "Check the error's `cause`." : `Check \`cause.${property}\`.`;
  }
  if (variants.some(({ inner }) => inner?.some(matches))) return 'Search the nested errors with `findBy()`.';

  const near = typeof value === 'string' && !isClass ? nearSpelling(variants, property, value) : undefined;
  return respellingAdvice(finding, property, rowNamedBy(value), near);
}

/** Advice for a value that the caught error itself can have. */
function unwrappedAdvice(finding: Finding, property: string, value: string | number): string {
  // `path` is empty if the test reads the error itself, not its `cause`. The spelling is then right, but only
  // another form of the call raises that error, such as one with a callback.
  if (!finding.quoted?.['path']) return REMOVE;
  if (isChecked(finding, property, value)) return alreadyChecks('the error itself for it');
  return `This error is not wrapped: check ${property === 'instanceof' ? '' : `\`${property}\` of `}the error itself.`;
}

/** Advice for a value that no error has. It may name a `row` of the taxonomy, or be a typo of `near`. */
function respellingAdvice(
  finding: Finding,
  property: string,
  row: RowId | undefined,
  near: string | undefined,
): string {
  const spelling = row && errorSpellingOf(row, finding.client, finding.operation);
  const isInSameField = spelling?.field === property && spelling.on === 'error';
  const meant = near ?? (isInSameField ? spelling.name : undefined);
  if (meant !== undefined && isAlternative(finding.node, meant)) {
    return `Remove this comparison: the same condition already covers '${meant}'.`;
  }
  if (near !== undefined) {
    return isChecked(finding, property, near) ? alreadyChecks(`for '${near}'`) : `Check for '${near}'.`;
  }
  return (row && rowAdvice(finding, row, property)) ?? REMOVE;
}

function rowAdvice(finding: Finding, row: RowId, property: string): string | undefined {
  const { client, operation } = finding;
  const spelling = errorSpellingOf(row, client, operation);
  if (spelling) return spellingAdvice(finding, spelling, property);
  const flag = categoryOf(row, operation) === 'producer-abortable' && flagMatching(finding, ABORTABLE);
  return flag ? checkFlagAdvice(finding, flag) : undefined;
}
