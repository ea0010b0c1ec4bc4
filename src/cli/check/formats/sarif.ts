import type { Rule } from 'eslint';
import manifest from '../../../../package.json' with { type: 'json' };
import { NAMESPACE } from '../../../presets.ts';
import plugin from '../../../index.ts';
import { pageOf } from '../../rule-pages.ts';
import { noteText, withRecipe, type CheckResult, type Report, type ReportStep } from '../result.ts';
import { summaryOf } from './summary.ts';

/** In SARIF, square brackets make a link, and braces a placeholder. */
const messageOf = (text: string): { text: string } => ({
  text: text.replaceAll(/[[\]\\]/g, '\\$&').replaceAll(/[{}]/g, '$&$&'),
});

function descriptorOf(name: string, { description = name, url }: Rule.RuleMetaData['docs'] = {}): object {
  const page = pageOf(name);
  const whySection = /^## Why\n\n([^]*?)(?=^## )/m.exec(page)?.[1] ?? '';
  const firstParagraph = /^\w.*(?:\n.+)*/m.exec(page)?.[0].replaceAll('\n', ' ');
  const help = `${whySection}Run \`kafka-transactions rule ${name}\` for examples.`;
  return {
    id: `${NAMESPACE}/${name}`,
    shortDescription: { text: description },
    fullDescription: messageOf(firstParagraph ?? description),
    help: { ...messageOf(help), markdown: help },
    ...(url?.startsWith('https:') && { helpUri: url }),
  };
}

/**
 * The result as a SARIF 2.1.0 log.
 *
 * @param pathOf - Gives a file's path from the root of the repository.
 */
export function sarifLog(result: CheckResult, pathOf: (file: string) => string): object {
  const rules = Object.entries(plugin.rules).map(([name, { meta }]) => descriptorOf(name, meta?.docs));
  const locationOf = ({ file, line, column, endColumn }: ReportStep, endLine = line): object => ({
    physicalLocation: {
      artifactLocation: {
        uri: pathOf(file).split('/').map(encodeURIComponent).join('/'),
        uriBaseId: '%SRCROOT%',
      },
      region: { startLine: line, startColumn: column, endLine, endColumn },
    },
  });
  const stepOf = (step: ReportStep): object => ({
    location: { ...locationOf(step), message: messageOf(step.message) },
  });
  const resultOf = (report: Report): object => ({
    ruleId: `${NAMESPACE}/${report.rule}`,
    level: report.severity,
    message: messageOf(withRecipe(report)),
    locations: [locationOf(report, report.endLine)],
    ...(report.trace.length > 0 && {
      codeFlows: [{ threadFlows: [{ locations: report.trace.map(stepOf) }] }],
    }),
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
