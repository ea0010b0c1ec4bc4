import manifest from '../../../package.json' with { type: 'json' };
import { htmlPage } from './html.ts';
import { jsonText } from './json.ts';
import { markdownText } from './markdown.ts';
import { totalsOf } from './totals.ts';
import { mapsText } from './terminal.ts';
import { CONFIGURATION_OPTIONS, loadConfiguration, sourcesText } from '../configuration.ts';
import { MAP_HELP } from '../help.ts';
import { mappedFiles } from './mapped-files.ts';
import { parsed } from '../options.ts';
import { joinedLines, writeMessages, writeResult } from '../output.ts';
import { progressOn } from '../terminal/progress.ts';
import { wantsColor, widthOf, type Io } from '../terminal/io.ts';
import { painter } from '../terminal/paint.ts';
import { UsageError } from '../usage-error.ts';

const OPTIONS = {
  rows: { type: 'boolean' },
  json: { type: 'boolean' },
  markdown: { type: 'boolean' },
  html: { type: 'boolean' },
  output: { type: 'string', short: 'o' },
  ...CONFIGURATION_OPTIONS,
  color: { type: 'boolean' },
} as const;

/** `kafka-transactions map`: returns the exit code. */
export async function mapCommand(args: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parsed(args, OPTIONS, MAP_HELP);
  const formats = (['json', 'markdown', 'html'] as const).filter((format) => values[format]);
  if (formats.length > 1) throw new UsageError(`--${formats.join(' and --')} cannot be combined.`);
  if (positionals.length === 0) throw new UsageError('No files given: name files, folders or globs.');
  const configuration = await loadConfiguration({ ...values, cwd: io.cwd });
  const progress = progressOn(io);
  const { maps, errors, skipped } = await mappedFiles(positionals, configuration, progress).finally(
    progress.clear,
  );
  const rows = values.rows ?? false;
  const text = {
    json: () => jsonText(maps, manifest.version),
    markdown: () => markdownText(maps, { rows }),
    html: () => htmlPage(maps, { rows }),
    terminal: () =>
      mapsText(maps, {
        rows,
        width: widthOf(io),
        paint: painter(values.output === undefined && wantsColor(values.color, io)),
      }) + joinedLines([sourcesText(configuration)]),
  }[formats[0] ?? 'terminal']();
  writeResult(text, values.output, io);
  if (formats.length > 0 && configuration.sources.size > 0) writeMessages([sourcesText(configuration)], io);
  writeMessages([...configuration.warnings, ...skipped, ...errors], io);
  if (errors.length > 0) return 2;
  return totalsOf(maps).cells.wrong > 0 ? 1 : 0;
}
