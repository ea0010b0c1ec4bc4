import manifest from '../../../package.json' with { type: 'json' };
import { NAMESPACE } from '../../configs/index.js';
import plugin from '../../index.js';
import { noteText, type CheckResult, type Report } from './result.js';
import { summaryOf } from './summary.js';

/** In SARIF, square brackets make a link, and braces a placeholder. */
const messageOf = (text: string): { text: string } => ({
  text: text.replaceAll(/[[\]\\]/g, '\\$&').replaceAll(/[{}]/g, '$&$&'),
});

/**
 * The result as a SARIF 2.1.0 log.
 *
 * @param pathOf - Gives a file's path from the root of the repository.
 */
export function sarifLog(result: CheckResult, pathOf: (file: string) => string): object {
  const rules = Object.entries(plugin.rules).map(([name, { meta }]) => ({
    id: `${NAMESPACE}/${name}`,
    shortDescription: { text: meta?.docs?.description },
    helpUri: meta?.docs?.url,
  }));
  const resultOf = ({ file, line, column, endLine, endColumn, rule, severity, message }: Report): object => ({
    ruleId: `${NAMESPACE}/${rule}`,
    level: severity,
    message: messageOf(message),
    locations: [
      {
        physicalLocation: {
          artifactLocation: {
            uri: pathOf(file).split('/').map(encodeURIComponent).join('/'),
            uriBaseId: '%SRCROOT%',
          },
          region: { startLine: line, startColumn: column, endLine, endColumn },
        },
      },
    ],
  });
  const notifications = [
    ...result.errors.map((error) => ({ level: 'error', message: messageOf(error) })),
    ...result.notes.map((note) => ({ level: 'note', message: messageOf(noteText(note)) })),
    { level: 'note', message: messageOf(summaryOf(result).join(' ')) },
  ];
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: NAMESPACE, version: manifest.version, rules } },
        invocations: [
          { executionSuccessful: result.errors.length === 0, toolExecutionNotifications: notifications },
        ],
        columnKind: 'utf16CodeUnits',
        results: result.reports.map(resultOf),
      },
    ],
  };
}
