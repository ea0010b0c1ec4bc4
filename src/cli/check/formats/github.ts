import { NAMESPACE } from '../../../presets.ts';
import { withVisibleControls } from '../../terminal/control-characters.ts';
import { noteText, withRecipe, type CheckResult } from '../result.ts';

/** The runner decodes `%`, CR and LF in a message, and also `:` and `,` in a property. */
const message = (text: string): string =>
  withVisibleControls(text.replaceAll(/[%\r\n]/g, encodeURIComponent));
const property = (text: string): string => message(text).replaceAll(/[:,]/g, encodeURIComponent);

/**
 * The reports as workflow commands of GitHub Actions.
 *
 * @param pathOf - Gives a file's path from the root of the repository, where annotations are looked up.
 */
export function githubText(
  { reports, notes, errors }: CheckResult,
  pathOf: (file: string) => string,
): string {
  const annotations = reports.map((report) => {
    const { file, line, column, endLine, endColumn, rule, severity } = report;
    const properties = {
      title: `${NAMESPACE}/${rule}`,
      file: pathOf(file),
      line,
      endLine,
      // An annotation of several lines cannot have columns.
      ...(line === endLine ? { col: column, endColumn } : {}),
    };
    const list = Object.entries(properties).map(([name, value]) => `${name}=${property(String(value))}`);
    // The log shows only the message, so it repeats the place.
    return `::${severity} ${list.join()}::${message(`${file}:${line}:${column} ${withRecipe(report)}`)}\n`;
  });
  return [
    ...annotations,
    ...notes.map((note) => `::notice::${message(noteText(note))}\n`),
    ...errors.map((error) => `::error::${message(error)}\n`),
  ].join('');
}
