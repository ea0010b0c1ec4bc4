import manifest from '../../../package.json' with { type: 'json' };
import { htmlPage } from './html.js';
import { jsonText } from './json.js';
import { markdownText } from './markdown.js';
import { totalsOf } from './totals.js';
import { mapsText } from './terminal.js';
import { CONFIGURATION_OPTIONS, loadConfiguration, sourcesText } from '../configuration.js';
import { MAP_HELP } from '../help.js';
import { mappedFiles } from './mapped-files.js';
import { parsed } from '../options.js';
import { joinedLines, writeMessages, writeResult } from '../output.js';
import { progressOn } from '../terminal/progress.js';
import { wantsColor, widthOf, type Io } from '../terminal/io.js';
import { painter } from '../terminal/paint.js';
import { UsageError } from '../usage-error.js';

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
