/* Describes the untraced begins of a file for the map and for `explain`. */
import type { Analysis } from '../../analysis/result.ts';
import { SETTINGS_KEY } from '../../settings.ts';
import type { Source } from '../../support/syntax/estree.ts';
import type { UnresolvedCall } from './handling-map.ts';
import { startOf } from './places.ts';
import { shortCode } from '../../support/short-code.ts';
import { untracedBegins, type UntracedBegin } from '../../analysis/results/notes/untraced-begins.ts';

function describe(source: Source, { call, specifier }: UntracedBegin): UnresolvedCall {
  const code = shortCode(source.getText(call));
  const settings = `settings['${SETTINGS_KEY}']`;
  const remedy =
    specifier === undefined
      ? `annotate it with the client's type, or turn on \`${settings}.types\``
      : `describe '${specifier}' in \`${settings}.modules\``;
  return {
    place: startOf(call),
    code,
    setting: specifier === undefined ? 'types' : 'modules',
    message: `\`${code}\` was not analysed: its receiver could not be traced to a Kafka client. If it is a producer, ${remedy}.`,
  };
}

export const unresolvedCalls = (
  source: Source,
  analysis: Analysis | undefined,
  isKafkaProject: boolean,
): UnresolvedCall[] =>
  untracedBegins(source, analysis, isKafkaProject).map((begin) => describe(source, begin));
