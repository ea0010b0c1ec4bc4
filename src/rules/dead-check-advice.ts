/* What to write instead of an error check that is never true. */
import type { Finding } from '../analysis/result.js';
import { isAlternative } from '../syntax/alternatives.js';
import { neverOccurs, variantsInAnyStyle, type ErrorLayer, type ErrorVariant } from '../clients/index.js';
import { nearSpelling, rowNamed, similarTable } from '../fixes/rules/no-dead-error-check.js';
import { categoryOf, type RowId } from '../taxonomy/index.js';
import { errorSpellingOf, type ErrorSpelling } from './error-spelling.js';

const REMOVE = 'Check for an error that it raises, or remove the check.';

/** Clients have different flags for the same question. Two that match one pattern mean the same. */
const FLAG_MEANINGS = [/retr[iy]/i, /fatal/i, /abort/i];

/** The operation's errors in every release of the client. Advice must hold for all of them. */
const commonVariants = ({ client, operation }: Finding): ErrorVariant[] =>
  variantsInAnyStyle(client, operation).filter(({ releases }) => releases === undefined);

/** The flag with a meaning that the operation's errors can have set. */
const flagMatching = (finding: Finding, meaning: RegExp | undefined): string | undefined =>
  commonVariants(finding)
    .flatMap(({ layers: [{ fields }] }) => Object.entries(fields))
    .find(([name, value]) => value === true && meaning?.test(name))?.[0];

function checkFor({ field, name, on }: ErrorSpelling, property: string): string {
  if (field === 'class') return `Check for \`${name}\`.`;
  const value = field === 'code' ? `\`${name}\`` : `'${name}'`;
  if (on === 'inner') return `Use \`findBy('${field}', ${value})\`.`;
  if (on === 'cause') return `Check \`cause.${field}\` for ${value}.`;
  return field === property ? `Check for ${value}.` : `Check \`${field}\` for ${value}.`;
}

/** Advice for a flag that is never set. */
export function flagAdvice(finding: Finding, flag: string): string {
  const { client, operation } = finding;
  const own = flagMatching(
    finding,
    FLAG_MEANINGS.find((meaning) => meaning.test(flag)),
  );
  if (own !== undefined && own !== flag) return `Check \`${own}\`.`;
  const { field } = errorSpellingOf('ProducerFencedException', client, operation) ?? {};
  return (field === 'code' || field === 'type') && neverOccurs(client, flag, true)
    ? `Check \`${field}\` instead.`
    : REMOVE;
}

/** Advice for a table of codes that does not exist, given as `Table.CONSTANT`. */
export function tableAdvice({ client }: Finding, access: string): string {
  const table = similarTable(client, access.split('.').at(-2) ?? access);
  return table === undefined ? REMOVE : `Use \`${table}\`.`;
}

/** Advice for a comparison of a property, or of the class if `property` is `instanceof`, with something that never matches. */
export function valueAdvice(finding: Finding, property: string, value: string | number): string {
  const isClass = property === 'instanceof';
  const matches = (layer: ErrorLayer | undefined): boolean =>
    layer !== undefined &&
    (isClass ? layer.classes.includes(String(value)) : layer.fields[property] === value);
  const variants = commonVariants(finding);
  // The spelling is right, but an earlier check has taken these errors.
  if (variants.some(({ layers }) => matches(layers[0])))
    return 'Move the check before the wider one, or remove it.';
  if (variants.some(({ layers }) => matches(layers[1])))
    return isClass ? "Check the error's `cause`." : `Check \`cause.${property}\`.`;
  if (variants.some(({ inner }) => inner?.some(matches))) return 'Search the nested errors with `findBy()`.';
  const near = typeof value === 'string' && !isClass ? nearSpelling(variants, property, value) : undefined;
  const row = rowNamed(value);
  const own = row && errorSpellingOf(row, finding.client, finding.operation);
  const meant =
    near ?? (own?.field === property && own.on !== 'cause' && own.on !== 'inner' ? own.name : undefined);
  if (meant !== undefined && isAlternative(finding.node, meant))
    return `Remove it: the same check already covers '${meant}'.`;
  if (near !== undefined) return `Check for '${near}'.`;
  return (row && rowAdvice(finding, row, property)) ?? REMOVE;
}

function rowAdvice(finding: Finding, row: RowId, property: string): string | undefined {
  const { client, operation } = finding;
  const spelling = errorSpellingOf(row, client, operation);
  if (spelling) return checkFor(spelling, property);
  const flag = categoryOf(row, operation) === 'producer-abortable' && flagMatching(finding, /abort/i);
  return flag ? `Check \`${flag}\`.` : undefined;
}
