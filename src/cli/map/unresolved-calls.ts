/* Describes the untraced begins of a file for the map and for `explain`. */
import type { Analysis } from '../../analysis/result.js';
import { SETTINGS_KEY } from '../../settings.js';
import type { Source } from '../../support/syntax/estree.js';
import type { UnresolvedCall } from './handling-map.js';
import { startOf } from './places.js';
import { shortCode } from '../../support/short-code.js';
import { untracedBegins, type UntracedBegin } from '../../analysis/results/notes/untraced-begins.js';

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
